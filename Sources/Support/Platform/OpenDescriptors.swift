/// The file descriptors that are open in this process; empty if the system doesn't list them.
public func openDescriptors() -> [Int32] {
  let listed = SystemCalls.numberedEntries(in: "/proc/self/fd") ?? SystemCalls.numberedEntries(in: "/dev/fd") ?? []
  return listed.filter { fcntl($0, F_GETFD) >= 0 }  // The list has the descriptor through which it was read.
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
