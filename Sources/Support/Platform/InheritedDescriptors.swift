/// The file descriptors that this process got from its parent, as with `etch 3>log`.
public enum InheritedDescriptors {
  /// Call this before the process opens any socket.
  public static func record() { _ = all }

  public static let all: Set<Int32> = {
    var open: Set = [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO]
    guard let folder = opendir("/dev/fd") else { return open }
    defer { closedir(folder) }
    while let entry = readdir(folder) {
      let name = withUnsafePointer(to: &entry.pointee.d_name) {
        String(cString: UnsafeRawPointer($0).assumingMemoryBound(to: CChar.self))
      }
      if let descriptor = Int32(name), descriptor != dirfd(folder) { open.insert(descriptor) }
    }
    return open
  }()
}
