import GoText
import Logging
import Platform

/// Warns, like etcd, if other users can enter an existing data directory. New directories are private.
func checkPermissions(of folder: String, _ logger: Logger) {
  var information = stat()
  guard stat(folder, &information) == 0, information.st_mode & 0o077 != 0 else { return }
  let mode = String(information.st_mode & 0o777, radix: 8)
  logger.warning(
    "check file permission",
    metadata: [
      "error": "directory \"\(folder)\" exists with the permissions \(mode), so other users may read the data",
      "remedy": "if only this server uses the directory, run: chmod 700 \(shellQuoted(folder.utf8))",
    ])
}
