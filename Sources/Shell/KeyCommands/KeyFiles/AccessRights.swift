import Platform

/// Gives a new file the owner and mode of the one that it is about to replace, so that the old file's readers can go on.
func copyAccessRights(from old: String, to new: String) {
  var facts = stat()
  guard stat(old, &facts) == 0 else { return }
  // Only root may give a file away. If even the group can't be kept, its rights must not pass to another one.
  let keepsGroup = chown(new, facts.st_uid, facts.st_gid) == 0 || chown(new, geteuid(), facts.st_gid) == 0
  // A file system without modes refuses this.
  _ = chmod(new, facts.st_mode & (keepsGroup ? 0o777 : 0o707))
}
