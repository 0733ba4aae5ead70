import DiskIO
import Essentials
import Platform

/// An absolute path without symbolic links, even if the file or its directory doesn't exist yet.
package func resolvedPath(_ path: String) -> String {
  let parent = PosixDisk.folder(of: path)
  if parent == path || (try? PosixDisk().exists(path)) == true { return PosixDisk.resolvingSymlinks(path) }
  let directory = resolvedPath(parent)
  guard !path.hasSuffix("/"), let name = path.split(separator: "/").last else { return directory }
  return directory == "/" ? "/\(name)" : "\(directory)/\(name)"
}

/// True if the file exists and is larger than an empty export.
package func hasContent(_ path: String) -> Bool {
  let emptyExportSize = "{}\n".utf8.count
  var information = stat()
  return stat(path, &information) == 0 && information.st_size > emptyExportSize
}

/// When a file was last changed; nil if there is none. Follows symbolic links.
package func modificationDate(of path: String) -> Date? {
  (try? FileManager.default.attributesOfItem(atPath: resolvedPath(path)))?[.modificationDate] as? Date
}

extension Date {
  /// The earliest date that a file can have if it is written from now on. Linux dates files by a clock that lags.
  package static var nowForFiles: Date {
    #if os(Linux)
      var time = timespec()
      clock_gettime(CLOCK_REALTIME_COARSE, &time)
      let roundingError = 0.000_01
      return Date(timeIntervalSince1970: Double(time.tv_sec) + Double(time.tv_nsec) / 1e9 - roundingError)
    #else
      return .now
    #endif
  }
}
