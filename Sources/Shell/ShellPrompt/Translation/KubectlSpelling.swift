import ShellCore
import ShellFlags
import ShellLanguage

/// Translates `kubectl get` and `kubectl describe` to reads of the keys in which Kubernetes stores its objects.
enum KubectlSpelling {
  typealias Resource = (names: Set<String>, directory: String, isNamespaced: Bool)

  private static let resources: [Resource] = [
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
  private static let kubectlCommands = CommandTable([
    Command(
      "get", aliases: ["describe"], group: .keys, summary: "",
      parameters: [Parameter("resource", .text), Parameter("name", .text, optional: true)],
      flags: [namespace, allNamespaces, output], run: { _ in })
  ])

  static func translate(_ words: [Word]) -> Rewrite? {
    // Translate `log deploy web -n shop` as a `get`, then put `log` back. Skip `-n 5`, which is a count.
    let endsWithNamespace = words.count == 5 && words[3].text == "-n" && Int(words[4].text) == nil
    if endsWithNamespace, ["log", "watch", "diff", "edit", "revert"].contains(words[0].text),
      var rewrite = translate([Word("get")] + words.dropFirst())
    {
      rewrite.words[0] = words[0]
      return rewrite
    }
    guard let request = request(in: words), let resource = resources.first(where: { $0.names.contains(request.type) })
    else { return nil }
    return Rewrite(words: translate(request, for: resource), reason: "etch reads the keys that Kubernetes stores")
  }

  private struct Request {
    let type: String
    let name: String?
    let flags: FlagValues
  }

  private static func request(in words: [Word]) -> Request? {
    guard let first = words.first?.text, ["kubectl", "k", "get", "describe"].contains(first) else { return nil }
    let hasProgramName = kubectlCommands[first] == nil
    guard let parsed = try? kubectlCommands.parse(hasProgramName ? Array(words.dropFirst()) : words, globals: []),
      !words.contains(where: \.mayHaveVariables)
    else { return nil }
    var arguments = parsed.words.map(\.text)
    // `pods/web` is a type and a name after `kubectl get`, but a key after a plain `get`.
    if hasProgramName { arguments = arguments.flatMap { $0.split(separator: "/").map(String.init) } }
    guard let type = arguments.first, arguments.count <= 2 else { return nil }
    let name = arguments.dropFirst().first
    // Leave `get jobs -o json` alone, because it may equally refer to a key named jobs.
    if first == "get", name == nil, !parsed.flags.isGiven(namespace), !parsed.flags[allNamespaces] { return nil }
    return Request(type: type, name: name, flags: parsed.flags)
  }

  private static func translate(_ request: Request, for resource: Resource) -> [Word] {
    var path = "/registry/\(resource.directory)/"
    if resource.isNamespaced, request.flags.isGiven(namespace) || request.name != nil {
      path += request.flags[namespace] + "/"
    }
    let format = request.flags.given(output).map { ["-o", $0] } ?? []
    if let name = request.name { return (["get", path + name] + format).map { Word($0) } }
    return ([format.isEmpty ? "ls" : "get", "-r", path] + format).map { Word($0) }
  }
}
