import Platform

/// Copies the owner and mode of a file to its replacement, so that the same users can still read it.
func copyAccessRights(from old: String, to new: String) {
  var status = stat()
  guard stat(old, &status) == 0 else { return }
  // Only root may give a file away. If even the group can't be kept, its rights must not pass to another one.
  let keepsGroup = chown(new, status.st_uid, status.st_gid) == 0 || chown(new, geteuid(), status.st_gid) == 0
  // A file system without modes refuses this.
  _ = chmod(new, status.st_mode & (keepsGroup ? 0o777 : 0o707))
}
