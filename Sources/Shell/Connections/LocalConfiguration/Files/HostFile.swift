import Platform

/// The result of reading a configuration file, certificate or key.
enum HostFile {
  case missing
  /// The user may not read the file, or may not search a directory that could contain it.
  case denied
  /// A directory, socket or device.
  case special
  case failed(reason: String)
  /// A regular file. An oversized file is truncated to one byte more than ``sizeLimit``.
  case regular([UInt8], Permissions)

  static let sizeLimit = SizeLimit.small

  var isMissing: Bool { if case .missing = self { true } else { false } }
  var isDenied: Bool { if case .denied = self { true } else { false } }

  struct Permissions {
    let mode: Int
    let owner: String
    let group: String
    /// The accounts on whose behalf the file is read: the current user and, under sudo, the user who ran sudo.
    let readers: [String]

    /// Distributions give their files to these accounts, which control etcd anyway.
    private static let serviceAccounts = ["root", "etcd", "kube", "kube-apiserver"]

    var hasTrustedOwner: Bool { (Self.serviceAccounts + readers).contains(owner) }

    var isWritableByOthers: Bool {
      // A group named after the owner is private. Many systems give each user one, and make new files writable for it.
      let isGroupShared = group != owner
      let isWorldWritable = mode & 0o002 != 0
      let isGroupWritable = mode & 0o020 != 0
      return isWorldWritable || (isGroupWritable && isGroupShared)
    }
  }
}
