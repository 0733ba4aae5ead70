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

  static func translate(_ words: [Word]) -> [Word]? {
    guard let first = words.first?.text, ["kubectl", "k", "get", "describe"].contains(first),
      let parsed = try? kubectl.parse(kubectl[first] == nil ? Array(words.dropFirst()) : words, globals: []),
      let resource = resources.first(where: { $0.names.contains(parsed.words[0].text) }),
      !words.contains(where: \.mayHaveVariables)
    else { return nil }
    let name = parsed.words.dropFirst().first?.text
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
