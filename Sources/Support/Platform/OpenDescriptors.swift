/// The file descriptors that are open in this process; empty if the system doesn't list them.
public func openDescriptors() -> [Int32] {
  guard let directory = opendir("/proc/self/fd") ?? opendir("/dev/fd") else { return [] }
  defer { closedir(directory) }
  return numberedEntries(in: directory).filter { $0 != dirfd(directory) }
}

#if canImport(Darwin)
  typealias DirectoryStream = UnsafeMutablePointer<DIR>
#else
  typealias DirectoryStream = OpaquePointer
#endif

/// The entries whose names are numbers, such as descriptors or process IDs.
func numberedEntries(in directory: DirectoryStream) -> [Int32] {
  var numbers: [Int32] = []
  while let entry = readdir(directory) {
    let name = withUnsafePointer(to: &entry.pointee.d_name) {
      String(cString: UnsafeRawPointer($0).assumingMemoryBound(to: CChar.self))
    }
    if let number = Int32(name) { numbers.append(number) }
  }
  return numbers
}
