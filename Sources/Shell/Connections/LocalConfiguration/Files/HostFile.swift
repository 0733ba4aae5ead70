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
    /// The user who reads the file, and the user who ran sudo.
    let readers: [String]

    /// Distributions give their files to these accounts, which control etcd anyway.
    private static let serviceAccounts = ["root", "etcd", "kube", "kube-apiserver"]

    var hasTrustedOwner: Bool { (Self.serviceAccounts + readers).contains(owner) }

    var isWritableByOthers: Bool {
      // Many systems give each user a private group, and make new files writable for that group.
      let isGroupShared = group != owner
      let isWorldWritable = mode & 0o002 != 0
      let isGroupWritable = mode & 0o020 != 0
      return isWorldWritable || (isGroupWritable && isGroupShared)
    }
  }
}
