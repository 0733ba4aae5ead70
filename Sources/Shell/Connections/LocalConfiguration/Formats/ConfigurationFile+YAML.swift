import Documents

extension ConfigurationFile {
  /// Reads a pod manifest, or the file for etcd's `--config-file`.
  mutating func readYAML(_ text: String) throws(Document.Flaw) {
    for document in try Document.all(inYAML: Array(text.utf8)) where !mentionsEtcd {  // Until one has etcd settings.
      if let pod = document["spec"] {
        try readPod(pod)
        isPod = true
      } else {
        isYAML = true
        addFlags(in: document)
        addFlags(in: document["client-transport-security"])
        addFlags(in: document["peer-transport-security"], prefix: "peer-")
      }
    }
  }

  private mutating func addFlags(in map: Document?, prefix: String = "") {
    for member in map?.members ?? [] where member.value.meaning != .null {
      let values = member.value.items ?? [member.value]
      flags[prefix + member.name] = values.compactMap(\.string).joined(separator: ",")
    }
  }

  private mutating func readPod(_ pod: Document) throws(Document.Flaw) {
    let containers = pod["containers"]?.items ?? []
    // Use the first container with etcd settings. Try the main container first, because a sidecar may have such flags.
    let main = containers.filter { ["etcd", "kube-apiserver"].contains($0["name"]?.string) }
    for container in main + containers where !mentionsEtcd {
      self = ConfigurationFile()  // Discards the previous container's settings.
      try readContainer(container)
      readMounts(of: container, volumes: pod["volumes"]?.items ?? [])
    }
  }

  private mutating func readContainer(_ container: Document) throws(Document.Flaw) {
    for variable in container["env"]?.items ?? [] {
      guard let name = variable["name"]?.string else { continue }
      // Only the kubelet can resolve `valueFrom`, so keep such a variable as an unexpanded reference.
      let fallback = variable["valueFrom"] == nil ? "" : "$(\(name))"
      variables[name] = expanded(variable["value"]?.string ?? fallback)
    }
    var words = ["command", "args"].flatMap { container[$0]?.items ?? [] }.compactMap(\.string).map(expanded)
    // Unwrap a command of the form `sh -c SCRIPT`.
    if words.count > 2, words[0].hasSuffix("sh"), words[1].wholeMatch(of: /-[a-z]*c[a-z]*/) != nil {
      words = try ShellWordReader.words(in: words[2], variables: variables)
    }
    addFlags(in: words)
  }

  /// Expands Kubernetes' `$(NAME)` references. Unknown variables are left as they are.
  private func expanded(_ text: String) -> String {
    guard text.contains("$") else { return text }
    return text.replacing(/\$\((?<name>\w+)\)/) { variables[String($0.name)] ?? String(text[$0.range]) }
  }

  private mutating func readMounts(of container: Document, volumes: [Document]) {
    for mount in container["volumeMounts"]?.items ?? [] {
      let volume = volumes.first { $0["name"]?.string == mount["name"]?.string }
      guard let containerPath = mount["mountPath"]?.string, var hostPath = volume?["hostPath"]?["path"]?.string else {
        continue
      }
      if let subPath = mount["subPath"]?.string { hostPath += "/\(subPath)" }
      mounts.append(ConfigurationLocation.Mount(containerPath: containerPath, hostPath: hostPath))
    }
  }
}
