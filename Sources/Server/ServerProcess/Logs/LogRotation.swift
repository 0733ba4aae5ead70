import Essentials
import DiskIO

/// etcd's `--log-rotation-config-json`. A full `etcd.log` becomes `etcd-2021-11-24T16-07-19.123.log`.
struct LogRotation: Decodable, Sendable {
  // As in etcd, a size of 0 means 100 megabytes, and an age or count of 0 means no limit.
  private var megabytes: UInt32?
  private var days: UInt16?
  private var fileCount: UInt32?
  private var usesLocalTime: Bool?
  private(set) var compresses: Bool?

  private enum CodingKeys: String, CodingKey {
    case megabytes = "maxsize"
    case days = "maxage"
    case fileCount = "maxbackups"
    case usesLocalTime = "localtime"
    case compresses = "compress"
  }

  init?(json: String) {
    // Lowercase the text, because Go matches JSON keys case-insensitively.
    guard let rotation = try? JSONDecoder().decode(Self.self, from: Data(json.lowercased().utf8)) else { return nil }
    self = rotation
  }

  /// The size in bytes at which a log file is rotated.
  var maxSize: Int { if let megabytes, megabytes > 0 { Int(megabytes) << 20 } else { 100 << 20 } }

  /// Renames a full file, and removes the earlier ones that are too many or too old.
  /// - Returns: whether the file was renamed.
  func setAside(_ path: String, at time: WallTime) -> Bool {
    let disk = PosixDisk()
    let folder = PosixDisk.folder(of: path)
    let name = path.split(separator: "/").last ?? ""
    let dot = name.lastIndex(of: ".") ?? name.endIndex
    let (stem, fileExtension) = (name[..<dot], name[dot...])
    func rotatedName(_ time: WallTime) -> String {
      "\(stem)-\(time.inFileName(isLocal: usesLocalTime ?? false))\(fileExtension)"
    }
    func maskingDigits(_ name: String) -> [Character] { name.map { $0.isNumber ? "0" : $0 } }
    let newest = rotatedName(time)
    guard (try? disk.rename(path, to: "\(folder)/\(newest)")) != nil else { return false }

    // Rotated names differ only in the digits of their timestamps, so the sorted listing has the oldest first.
    let rotated = ((try? disk.list(folder)) ?? []).filter {
      $0.hasPrefix(stem) && $0.hasSuffix(fileExtension) && maskingDigits($0) == maskingDigits(newest)
    }
    var kept = rotated[...]
    if let fileCount, fileCount > 0 { kept = kept.suffix(Int(fileCount)) }
    if let days, days > 0 {
      let oldest = rotatedName(WallTime(milliseconds: max(0, time.milliseconds - Int64(days) * 86_400_000)))
      kept = kept.drop { $0 < oldest }
    }
    for old in rotated.dropLast(kept.count) { try? disk.remove("\(folder)/\(old)") }
    return true
  }
}
