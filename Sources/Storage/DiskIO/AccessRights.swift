import Platform

/// The owner, group, permissions and ACL of a file.
public struct AccessRights: Hashable, Sendable {
  private let user: uid_t
  private let group: gid_t
  public var mode: mode_t
  private var acl: AccessControlList

  /// Reads a file's rights. Returns nil if the file doesn't exist, or if it is another user's file in a shared
  /// directory such as /tmp.
  public init?(of path: String) {
    var status = stat()
    guard let file = try? SharedDirectory.followingLinks(path), lstat(file, &status) == 0,
      !SharedDirectory.isPlanted(file, by: status.st_uid)
    else { return nil }
    user = status.st_uid
    group = status.st_gid
    mode = status.st_mode & 0o777
    acl = AccessControlList(of: file)
  }

  /// Applies these rights to a directory, adding execute permission for everyone who has read permission.
  public func apply(toDirectory path: String) {
    let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    var rights = self
    let executeForReaders = (mode & 0o044) >> 2
    rights.mode |= 0o700 | executeForReaders
    rights.acl.addExecuteForReaders()
    rights.apply(to: descriptor)
  }

  func apply(to descriptor: Int32) {
    // Only root may change the owner, so fall back to setting just the group.
    let keepsGroup = fchown(descriptor, user, group) == 0 || fchown(descriptor, geteuid(), group) == 0
    // Clear the group bits if the group or the ACL couldn't be set. They would otherwise apply to the wrong group, or
    // give the group everything in the ACL's mask.
    let keepsGroupRights = keepsGroup && acl.apply(to: descriptor)
    // Ignore failure, because some file systems don't support modes.
    _ = fchmod(descriptor, keepsGroupRights ? mode : mode & 0o707)
  }
}
