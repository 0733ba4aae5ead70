import CPlatform
import Platform

/// The ACL of a file, as `setfacl` sets it.
struct AccessControlList: Hashable, Sendable {
  /// Empty if the file has only its mode.
  private var bytes: [UInt8] = []

  #if canImport(Darwin)
    init(of path: String) {
      guard let list = acl_get_link_np(path, ACL_TYPE_EXTENDED) else { return }
      defer { acl_free(UnsafeMutableRawPointer(list)) }
      var copy = [UInt8](repeating: 0, count: max(0, acl_size(list)))
      if acl_copy_ext(&copy, list, max(0, acl_size(list))) > 0 { bytes = copy }
    }

    /// Sets an open file's ACL. Returns false on failure, except that a failure to set an empty ACL is ignored.
    func apply(to descriptor: Int32) -> Bool {
      guard let list = bytes.isEmpty ? acl_init(0) : acl_copy_int(bytes) else { return false }
      defer { acl_free(UnsafeMutableRawPointer(list)) }
      return acl_set_fd(descriptor, list) == 0 || bytes.isEmpty
    }

    /// Does nothing on Darwin, where ACL entries for directories use different permissions than those for files.
    mutating func addExecuteForReaders() {}
  #else
    private static let attribute = "system.posix_acl_access"

    init(of path: String) {
      guard lgetxattr(path, Self.attribute, nil, 0) > 0 else { return }
      let sizeLimit = 1 << 16
      var buffer = [UInt8](repeating: 0, count: sizeLimit)
      let size = lgetxattr(path, Self.attribute, &buffer, sizeLimit)
      bytes = Array(buffer.prefix(max(0, size)))
    }

    /// Sets an open file's ACL, replacing any that it inherited from its directory. Returns false on failure.
    func apply(to descriptor: Int32) -> Bool {
      guard bytes.isEmpty else { return fsetxattr(descriptor, Self.attribute, bytes, bytes.count, 0) == 0 }
      _ = fremovexattr(descriptor, Self.attribute)
      return true
    }

    /// Adds the execute permission (1) to each entry that has the read permission (4).
    mutating func addExecuteForReaders() {
      // A 4-byte version precedes the entries. Each has 2 bytes for its type, 2 for its permissions and 4 for an ID.
      for index in stride(from: 6, to: bytes.count, by: 8) { bytes[index] |= (bytes[index] & 4) >> 2 }
    }
  #endif
}
