import Platform

/// The owner, group and permissions of a file.
public struct AccessRights: Hashable, Sendable {
  private let user: uid_t
  private let group: gid_t
  public var mode: mode_t

  /// Nil if the file doesn't exist.
  public init?(of path: String) {
    var status = stat()
    guard stat(path, &status) == 0 else { return nil }
    user = status.st_uid
    group = status.st_gid
    mode = status.st_mode & 0o777
  }

  /// Lets the users who may read a file with these rights also list and enter a directory.
  public func apply(toDirectory path: String) {
    let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    var rights = self
    rights.mode |= 0o700 | (mode & 0o044) >> 2
    rights.apply(to: descriptor)
  }

  func apply(to descriptor: Int32) {
    // Only root may give a file away. If even the group can't be kept, its rights must not pass to another one.
    let keepsGroup = fchown(descriptor, user, group) == 0 || fchown(descriptor, geteuid(), group) == 0
    // A file system without modes refuses this.
    _ = fchmod(descriptor, keepsGroup ? mode : mode & 0o707)
  }
}
