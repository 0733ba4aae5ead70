import Platform

/// The owner, group, permissions and ACL of a file.
public struct AccessRights: Hashable, Sendable {
  private let user: uid_t
  private let group: gid_t
  public var mode: mode_t
  private var list: AccessControlList

  /// Nil if the file doesn't exist, or if another user has planted it in a shared directory.
  public init?(of path: String) {
    var status = stat()
    guard let file = try? SharedDirectory.followingLinks(path), lstat(file, &status) == 0,
      !SharedDirectory.isPlanted(file, by: status.st_uid)
    else { return nil }
    user = status.st_uid
    group = status.st_gid
    mode = status.st_mode & 0o777
    list = AccessControlList(of: file)
  }

  /// Lets the users who may read a file with these rights also list and enter a directory.
  public func apply(toDirectory path: String) {
    let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    var rights = self
    rights.mode |= 0o700 | (mode & 0o044) >> 2
    rights.list.letReadersSearch()
    rights.apply(to: descriptor)
  }

  func apply(to descriptor: Int32) {
    // Only root may give a file away. If even the group can't be kept, its rights must not pass to another one.
    let keepsGroup = fchown(descriptor, user, group) == 0 || fchown(descriptor, geteuid(), group) == 0
    // With an ACL, the group's bits are the limit for all of its entries, and must not pass to the group alone.
    let keepsGroupRights = keepsGroup && list.apply(to: descriptor)
    // A file system without modes refuses this.
    _ = fchmod(descriptor, keepsGroupRights ? mode : mode & 0o707)
  }
}
