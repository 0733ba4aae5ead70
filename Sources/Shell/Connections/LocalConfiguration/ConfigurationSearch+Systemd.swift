import DiskIO
import GoText

// Finds the server's unit, and follows it to its files, as systemd does.
extension ConfigurationSearch {
  var unitLocations: [ConfigurationLocation] {
    [ConfigurationLocation.etcdUnit, ConfigurationLocation.etchUnit].flatMap {
      ConfigurationLocation.units(named: $0, under: root)
    }
  }

  /// Reads the configuration of etcd.service or etch.service. Returns nil if the unit is missing or masked.
  ///
  /// - Parameter files: the contents of ``unitLocations``.
  mutating func service(in files: [HostFile]) async throws -> ConfiguredCluster? {
    func unit(named name: String) -> (ConfigurationLocation, HostFile)? {
      guard let (location, file) = zip(unitLocations, files).first(where: { $0.path.hasSuffix(name) && !$1.isMissing }),
        case .regular(let bytes, _) = file, !bytes.isEmpty
      else { return nil }
      return (location, file)
    }
    var chosen = unit(named: ConfigurationLocation.etcdUnit)
    if let etch = unit(named: ConfigurationLocation.etchUnit), try await isEtchInUse(hasEtcdUnit: chosen != nil) {
      chosen = etch
    }
    guard let (location, file) = chosen else { return nil }
    return try await cluster(at: location, in: file)
  }

  /// Whether the machine runs etch.service. etch's package always installs the unit, so it counts only if it is enabled
  /// or has a data directory. If etcd.service exists too, etch.service must be enabled and etcd.service must not.
  private func isEtchInUse(hasEtcdUnit: Bool) async throws -> Bool {
    let existingPaths = try await reader.paths(matching: [
      "\(root)/etc/systemd/system/*.wants/etc[dh].service", "\(root)/var/lib/etch",  // Enabled units, and etch's data.
    ])
    let names = existingPaths.map(Self.fileName)
    guard hasEtcdUnit else { return names.contains { $0 != ConfigurationLocation.etcdUnit } }
    return names.contains(ConfigurationLocation.etchUnit) && !names.contains(ConfigurationLocation.etcdUnit)
  }

  /// Combines a unit with its drop-ins and environment files.
  mutating func configuration(of unit: SystemdUnit, at path: String) async throws -> ConfigurationFile {
    var unit = unit
    unit.name = Self.fileName(of: path)
    if case .regular(let bytes, _) = try await reader.read(["/proc/sys/kernel/hostname"])[0] {
      unit.hostName = String(String(decoding: bytes, as: UTF8.self).trimmingWhitespace())
    }
    var sources = [path]
    var commandSource = path
    for dropIn in try await dropIns(ofUnitAt: path) {
      let file = try await reader.read([dropIn])[0]
      if case .special = file { continue }  // For example, masked by a link to /dev/null.
      let command = unit.command
      unit.add(String(decoding: try reader.trustedContents(of: file, at: dropIn, remedy: "remove it"), as: UTF8.self))
      sources.append(dropIn)
      if unit.command != command { commandSource = dropIn }
    }
    var environments: [String] = []
    for file in unit.environmentFiles {
      var matches = [root + file.path]
      if file.path.contains(where: "*?[".contains) { matches = try await reader.paths(matching: matches) }
      for match in matches {
        guard let bytes = try await contents(of: match, isOptional: file.isOptional, namedIn: path) else { continue }
        environments.append(String(decoding: bytes, as: UTF8.self))
        sources.append(match)
      }
    }
    var file = try unit.configuration(with: environments)
    file.sources = sources
    // The user edits the file that sets `--initial-cluster` as a flag, or else the last file specific to this service.
    file.settingsPath =
      unit.command.contains("-initial-cluster") ? commandSource : sources.last { !$0.contains("/service.d/") }
    return file
  }

  /// The unit's drop-in files, sorted by file name. If two have the same name, the first in the search path wins.
  private func dropIns(ofUnitAt path: String) async throws -> [String] {
    let directories = SystemdUnit.searchPath.map { root + $0 } + [PosixDisk.folder(of: path)]
    // Drop-ins in service.d apply to all services.
    let patterns = [Self.fileName(of: path), "service"].flatMap { name in directories.map { "\($0)/\(name).d/*.conf" } }
    let paths = try await reader.paths(matching: patterns)
    return Dictionary(grouping: paths, by: Self.fileName).sorted { $0.key < $1.key }.map { $0.value[0] }
  }

  private static func fileName(of path: String) -> String { String(path.split(separator: "/").last ?? "") }
}
