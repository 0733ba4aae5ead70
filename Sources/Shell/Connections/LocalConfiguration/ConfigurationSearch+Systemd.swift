import DiskIO
import GoText

// Finds etcd's unit, and follows it to its files, as systemd does.
extension ConfigurationSearch {
  var unitLocations: [ConfigurationLocation] { ConfigurationLocation.units(under: root) }

  /// Nil if there is no unit, or if it is masked by an empty file or a link to /dev/null.
  ///
  /// - Parameter files: the contents of ``unitLocations``.
  mutating func service(in files: [HostFile]) async throws -> ConfiguredCluster? {
    guard let (location, file) = zip(unitLocations, files).first(where: { !$1.isMissing }),
      case .regular(let bytes, _) = file, !bytes.isEmpty
    else { return nil }
    return try await cluster(at: location, in: file)
  }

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
      if case .special = file { continue }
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
    file.settingsPath = unit.command.contains("-initial-cluster") ? commandSource : sources.last
    return file
  }

  /// They apply in order of name, whatever their directory. Of two with one name, the first in the search path wins.
  private func dropIns(ofUnitAt path: String) async throws -> [String] {
    let directories = SystemdUnit.searchPath.map { root + $0 } + [PosixDisk.folder(of: path)]
    let paths = try await reader.paths(matching: directories.map { "\($0)/\(Self.fileName(of: path)).d/*.conf" })
    return Dictionary(grouping: paths, by: Self.fileName).sorted { $0.key < $1.key }.map { $0.value[0] }
  }

  private static func fileName(of path: String) -> String { String(path.split(separator: "/").last ?? "") }
}
