import Documents
import ShellLanguage

/// Finds the one cluster that a machine's configuration files describe.
struct ConfigurationSearch {
  var reader: any HostFileReader
  /// The directory that stands for `/`.
  let root: String

  private static let listIndent = "\n    "

  mutating func cluster(in source: LocalConfiguration.Source) async throws -> ConfiguredCluster {
    let locations = ConfigurationLocation.all(under: root)
    guard case .file(let path) = source else { return try await onlyCluster(among: locations) }
    let location = locations.first { $0.path == path } ?? ConfigurationLocation(path: path)
    return try await cluster(at: location, in: reader.read([path])[0])
  }

  private mutating func onlyCluster(among locations: [ConfigurationLocation]) async throws -> ConfiguredCluster {
    let unit = ConfigurationLocation.handWrittenUnit(under: root)
    let locations = locations + [unit]
    let found = zip(locations, try await reader.read(locations.map(\.path))).filter { !$1.isMissing }
    var clusters: [ConfiguredCluster] = []
    for (location, file) in found {
      let isRunning = found.contains { $0.0.path == location.runningPath }
      if isRunning || location.path == unit.path && found.count > 1 { continue }
      clusters.append(try await cluster(at: location, in: file))
    }
    if !clusters.allSatisfy(\.isFallback) { clusters.removeAll(where: \.isFallback) }
    clusters = ConfiguredCluster.merging(clusters)
    if clusters.isEmpty {
      throw ShellError.badArguments(
        "found no etcd configuration on \(reader.hostName)",
        cause: "none of these files exists:" + locations.map { Self.listIndent + $0.path }.joined(),
        remedy: "specify the file with --local=FILE, or a control plane node with `--ssh HOST`")
    }
    if clusters.count > 1 {
      let list = clusters.map { "\(Self.listIndent)\($0.location.path) (\($0.urls[0].escapingControls))" }
      throw ShellError.badArguments(
        "found \(clusters.count) etcd configurations on \(reader.hostName)",
        cause: "these files may describe different clusters:" + list.joined(), remedy: "choose one with --local=FILE")
    }
    return clusters[0]
  }

  private mutating func cluster(at location: ConfigurationLocation, in found: HostFile) async throws
    -> ConfiguredCluster
  {
    var path = location.path
    do {
      var file: ConfigurationFile
      if let flags = location.fixedFlags, !found.isMissing {
        file = ConfigurationFile(flags: flags)
      } else {
        let remedy = "pass a pod manifest, etcd's YAML file or an environment file to --local"
        file = try ConfigurationFile(reader.trustedContents(of: found, at: path, remedy: remedy))
      }
      if let unit = file.unit { file = try await configuration(of: unit, at: path) }
      file.mounts += location.mounts
      guard file.mentionsEtcd || location.mayBeEmpty else {
        throw Document.Flaw("the file contains no settings for etcd, etcdctl or kube-apiserver")
      }
      if let yamlPath = try ConfigurationValues(file: file, path: path, root: root).hostPath(
        file[etcdFlag: "config-file"])
      {
        path = yamlPath
        let yaml = try await contents(of: path, isOptional: false, namedIn: location.path) ?? []
        // With a YAML file, etcd ignores its flags and environment variables.
        file.flags = try ConfigurationFile(yaml).flags
        file.variables = file.variables.filter { !$0.key.hasPrefix("ETCD_") }
      }
      return try ConfiguredCluster(ConfigurationValues(file: file, path: path, root: root), at: location)
    } catch let flaw as Document.Flaw {
      let line = flaw.place.map { "line \($0.line): " } ?? ""
      throw ShellError.badArguments(
        "cannot use \(reader.name(of: path))", cause: line + flaw.text.escapingControls,
        remedy: "specify another file with --local=FILE, or replace --local with --endpoints and the TLS flags")
    }
  }

  private mutating func configuration(of unit: SystemdUnit, at path: String) async throws -> ConfigurationFile {
    var unit = unit
    // The file that `systemctl edit` writes.
    if let dropIn = try await contents(of: "\(path).d/override.conf", isOptional: true, namedIn: path) {
      unit.add(String(decoding: dropIn, as: UTF8.self))
    }
    var environments: [ConfigurationFile] = []
    for file in unit.environmentFiles {
      guard let bytes = try await contents(of: root + file.path, isOptional: file.isOptional, namedIn: path) else {
        continue
      }
      environments.append(try ConfigurationFile(bytes))
    }
    return try unit.configuration(with: environments)
  }

  private mutating func contents(of path: String, isOptional: Bool, namedIn source: String) async throws -> [UInt8]? {
    let file = try await reader.read([path])[0]
    if isOptional, file.isMissing { return nil }
    return try reader.trustedContents(of: file, at: path, remedy: "correct the path in \(source)")
  }
}
