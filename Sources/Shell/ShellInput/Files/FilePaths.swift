import DiskIO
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
