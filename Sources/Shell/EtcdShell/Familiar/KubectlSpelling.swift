import ShellCore
import ShellLanguage

/// Translates `kubectl get` and `kubectl describe` to reads of the keys in which Kubernetes stores its objects.
enum KubectlSpelling {
  private static let resources: [(names: Set<String>, directory: String, isNamespaced: Bool)] = [
    (["pods", "pod", "po"], "pods", true),
    (["deployments", "deployment", "deploy"], "deployments", true),
    (["replicasets", "replicaset", "rs"], "replicasets", true),
    (["statefulsets", "statefulset", "sts"], "statefulsets", true),
    (["daemonsets", "daemonset", "ds"], "daemonsets", true),
    (["jobs", "job"], "jobs", true),
    (["services", "service", "svc"], "services/specs", true),
    (["configmaps", "configmap", "cm"], "configmaps", true),
    (["secrets", "secret"], "secrets", true),
    (["events", "event", "ev"], "events", true),
    (["cronjobs", "cronjob", "cj"], "cronjobs", true),
    (["ingresses", "ingress", "ing"], "ingress", true),
    (["endpoints", "ep"], "services/endpoints", true),
    (["leases", "lease"], "leases", true),
    (["serviceaccounts", "serviceaccount", "sa"], "serviceaccounts", true),
    (["roles", "role"], "roles", true),
    (["rolebindings", "rolebinding"], "rolebindings", true),
    (["persistentvolumeclaims", "pvc"], "persistentvolumeclaims", true),
    (["persistentvolumes", "pv"], "persistentvolumes", false),
    (["storageclasses", "storageclass", "sc"], "storageclasses", false),
    (["clusterroles", "clusterrole"], "clusterroles", false),
    (["clusterrolebindings", "clusterrolebinding"], "clusterrolebindings", false),
    (["customresourcedefinitions", "crds", "crd"], "apiextensions.k8s.io/customresourcedefinitions", false),
    (["namespaces", "namespace", "ns"], "namespaces", false),
    (["nodes", "node", "no"], "minions", false),
  ]

  private static let namespace = Flag.text("namespace", short: "n", default: "default", "")
  private static let allNamespaces = Flag.bool("all-namespaces", short: "A", "")
  private static let output = Flag.text("output", short: "o", "")
  private static let kubectl = CommandTable([
    Command(
      "get", aliases: ["describe"], group: .keys, summary: "",
      parameters: [Parameter("resource", .text), Parameter("name", .text, optional: true)],
      flags: [namespace, allNamespaces, output], run: { _ in })
  ])

  /// The directory with all objects of a type such as `pods`.
  static func directory(of type: String) -> String? {
    resources.first { $0.names.contains(type) }.map { "/registry/\($0.directory)/" }
  }

  static func translate(_ words: [Word]) -> [Word]? {
    guard let first = words.first?.text, ["kubectl", "k", "get", "describe"].contains(first),
      let parsed = try? kubectl.parse(kubectl[first] == nil ? Array(words.dropFirst()) : words, globals: []),
      !words.contains(where: \.mayHaveVariables)
    else { return nil }
    var arguments = parsed.words.map(\.text)
    // Without the program's name, `pods/web` is a key.
    if kubectl[first] == nil { arguments = arguments.flatMap { $0.split(separator: "/").map(String.init) } }
    guard let type = arguments.first, arguments.count <= 2,
      let resource = resources.first(where: { $0.names.contains(type) })
    else { return nil }
    let name = arguments.dropFirst().first
    let hasNamespace = parsed.flags.isGiven(namespace)
    // `get jobs -o json` may equally refer to a key named jobs.
    if first == "get", name == nil, !hasNamespace, !parsed.flags[allNamespaces] { return nil }
    var path = "/registry/\(resource.directory)/"
    if resource.isNamespaced, hasNamespace || name != nil { path += parsed.flags[namespace] + "/" }
    let format = parsed.flags.given(output).map { ["-o", $0] } ?? []
    if let name { return (["get", path + name] + format).map { Word($0) } }
    return ([format.isEmpty ? "ls" : "get", "-r", path] + format).map { Word($0) }
  }
}
