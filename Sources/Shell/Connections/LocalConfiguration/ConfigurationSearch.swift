import DiskIO
import Diagnosis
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
    let file = try await reader.read([path])[0]
    // Use the file alone if it shows what starts etcd, as a pod manifest or a unit does. Other files give `.plain`.
    let fromFile = try? await cluster(at: location, in: file)
    if let fromFile, let manager = fromFile.installation?.manager, manager != .plain { return fromFile }
    // Prefer a systemd service that reads this file, because its unit has the rest of the settings.
    if let service = try? await service(in: reader.read(unitLocations.map(\.path))), service.files.contains(path) {
      return service
    }
    return try await cluster(at: location, in: file)  // Unlike the first attempt, this one reports errors.
  }

  private mutating func onlyCluster(among locations: [ConfigurationLocation]) async throws -> ConfiguredCluster {
    let files = try await reader.read((locations + unitLocations).map(\.path))
    let existingFiles = zip(locations, files).filter { !$1.isMissing }
    var service: ConfiguredCluster?
    var unitFailure: (any Error)?
    do { service = try await self.service(in: files.suffix(unitLocations.count)) } catch { unitFailure = error }
    let runsEtch = service?.installation?.manager == .systemd(unit: ConfigurationLocation.etchUnit)
    var clusters: [ConfiguredCluster] = []
    for (location, file) in existingFiles {
      let hasRunningManifest = existingFiles.contains { other, _ in other.path == location.runningPath }
      if hasRunningManifest { continue }  // This is the set-aside copy of a manifest that is in use.
      if runsEtch, location.isEnvironmentFile { continue }  // The file belongs to the unused etcd.service.
      let isReadBySystemd = location.isEnvironmentFile && service?.files.contains(location.path) == true
      clusters.append(try await cluster(at: location, in: file, isReadBySystemd: isReadBySystemd))
    }
    // Report an unreadable unit only if the other files yield nothing but fallbacks, such as possibly stale settings.
    if let unitFailure, clusters.allSatisfy(\.isFallback) { throw unitFailure }
    service?.addAsService(to: &clusters)
    if clusters.contains(where: { !$0.isFallback }) { clusters.removeAll(where: \.isFallback) }
    clusters = ConfiguredCluster.merging(clusters)
    if clusters.isEmpty {
      let places = locations.map(\.path) + ["etcd.service or an enabled etch.service, in any of systemd's directories"]
      throw ShellError.badArguments(
        "found no etcd configuration on \(reader.hostName)",
        cause: "none of these files exists:" + places.map { Self.listIndent + $0 }.joined(),
        remedy: "specify the file with --local=FILE, or a control plane node with `--ssh HOST`")
    }
    if clusters.count > 1 {
      let list = clusters.map { "\(Self.listIndent)\($0.location.path) (\($0.urls[0].escapingControls))" }
      throw ShellError.badArguments(
        "found \(clusters.count) etcd configurations on \(reader.hostName)",
        cause: "these files may describe different clusters:" + list.joined(), remedy: "choose one with --local=FILE")
    }
    var cluster = clusters[0]
    let duplicates = await duplicateManifests(of: cluster.installation)
    cluster.installation?.duplicateManifests = duplicates
    return cluster
  }

  /// Finds other manifests for the same member, such as backup copies, which the kubelet would also run. The search is
  /// skipped over SSH, where it would delay each connection.
  private mutating func duplicateManifests(of installation: Installation?) async -> [String] {
    guard case .staticPod(let manifest?) = installation?.manager, reader.sshDestination == nil else { return [] }
    var duplicates: [String] = []
    let candidates = try? await reader.paths(matching: [PosixDisk.folder(of: manifest) + "/*etcd*"])
    for path in candidates ?? [] where path != manifest {
      let other = try? await cluster(at: ConfigurationLocation(path: path), in: reader.read([path])[0]).installation
      if let other, other.peerURLs == installation?.peerURLs { duplicates.append(path) }
    }
    return duplicates
  }

  /// Parses one file, and the files that it refers to. `isReadBySystemd` selects the syntax of `EnvironmentFile=`.
  mutating func cluster(at location: ConfigurationLocation, in hostFile: HostFile, isReadBySystemd: Bool = false)
    async throws -> ConfiguredCluster
  {
    var path = location.path
    do {
      var file: ConfigurationFile
      if let flags = location.fixedFlags, !hostFile.isMissing {
        file = ConfigurationFile(flags: flags)
      } else {
        let remedy = "pass a pod manifest, etcd's YAML file or an environment file to --local"
        let bytes = try reader.trustedContents(of: hostFile, at: path, remedy: remedy)
        if isReadBySystemd {
          file = ConfigurationFile(variables: SystemdEnvironment(String(decoding: bytes, as: UTF8.self)).variables)
        } else {
          file = try ConfigurationFile(bytes)
        }
      }
      file.sources = [path]
      if let unit = file.unit { file = try await configuration(of: unit, at: path) }
      file.mounts += location.mounts
      guard file.mentionsEtcd || location.isEnvironmentFile || file.unit != nil else {
        throw Document.Flaw("the file contains no settings for etcd, etcdctl or kube-apiserver")
      }
      let values = ConfigurationValues(file: file, path: path, root: root)
      if let yamlPath = try values.hostPath(file[etcdFlag: "config-file"]) {
        path = yamlPath
        file.sources.append(path)
        file.settingsPath = path
        file.isYAML = true
        let yaml = try await contents(of: path, isOptional: false, namedIn: location.path) ?? []
        // With a YAML file, etcd ignores its flags and environment variables.
        file.flags = try ConfigurationFile(yaml).flags
        file.variables = file.variables.filter { !$0.key.hasPrefix("ETCD_") }
      }
      return try ConfiguredCluster(ConfigurationValues(file: file, path: path, root: root), at: location)
    } catch let flaw as Document.Flaw {
      let line = flaw.place.map { "line \($0.line): " } ?? ""
      throw ShellError.badArguments(
        "cannot use \(reader.name(of: path))", cause: line + flaw.textWithoutContent.escapingControls,
        remedy: "specify another file with --local=FILE, or replace --local with --endpoints and the TLS flags")
    }
  }

  mutating func contents(of path: String, isOptional: Bool, namedIn source: String) async throws -> [UInt8]? {
    let file = try await reader.read([path])[0]
    if isOptional, file.isMissing { return nil }
    return try reader.trustedContents(of: file, at: path, remedy: "correct the path in \(source)")
  }
}
