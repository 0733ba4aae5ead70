/// The file descriptors that are open in this process; empty if the system doesn't list them.
public func openDescriptors() -> [Int32] {
  guard let directory = opendir("/proc/self/fd") ?? opendir("/dev/fd") else { return [] }
  defer { closedir(directory) }
  var descriptors: [Int32] = []
  while let entry = readdir(directory) {
    let name = withUnsafePointer(to: &entry.pointee.d_name) {
      String(cString: UnsafeRawPointer($0).assumingMemoryBound(to: CChar.self))
    }
    if let descriptor = Int32(name), descriptor != dirfd(directory) { descriptors.append(descriptor) }
  }
  return descriptors
}
