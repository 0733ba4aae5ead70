/// The file descriptors that are open in this process; empty if the system doesn't list them.
public func openDescriptors() -> [Int32] {
  guard let directory = opendir("/proc/self/fd") ?? opendir("/dev/fd") else { return [] }
  defer { closedir(directory) }
  return numberedEntries(in: directory).filter { $0 != dirfd(directory) }
}

/// Throws unless this many more descriptors can be opened. Use it before a library that crashes if it can't open them.
public func requireDescriptors(_ count: Int) throws(ResourceShortage) {
  var opened: [Int32] = []
  defer { for descriptor in opened { close(descriptor) } }
  for _ in 0..<count {
    let descriptor = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)
    if descriptor < 0, errno == EMFILE { throw ResourceShortage("cannot open a file descriptor", code: EMFILE) }
    if descriptor >= 0 { opened.append(descriptor) }
  }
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
