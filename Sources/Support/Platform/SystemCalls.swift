import CPlatform

/// System calls on file descriptors that handle interruption by signals.
public enum SystemCalls {
  /// Writes all bytes. Returns false if the descriptor accepts no more; `errno` has the reason.
  /// - Parameter waits: whether to wait for a slow reader if the descriptor is non-blocking.
  @discardableResult
  public static func write(_ bytes: UnsafeRawBufferPointer, to descriptor: Int32, waits: Bool = true) -> Bool {
    var rest = bytes
    while !rest.isEmpty {
      let count = systemWrite(descriptor, rest.baseAddress!, rest.count)
      if count >= 0 {
        rest = UnsafeRawBufferPointer(rebasing: rest[count...])
      } else if errno == EAGAIN, waits {
        // Some terminals and parent processes make the file non-blocking.
        var waiting = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        _ = poll(&waiting, 1, -1)
      } else if errno != EINTR {
        return false
      }
    }
    return true
  }

  @discardableResult
  public static func write(_ bytes: [UInt8], to descriptor: Int32, waits: Bool = true) -> Bool {
    bytes.withUnsafeBytes { write($0, to: descriptor, waits: waits) }
  }

  @discardableResult
  public static func write(_ text: String, to descriptor: Int32) -> Bool {
    var text = text
    return text.withUTF8 { write(UnsafeRawBufferPointer($0), to: descriptor) }
  }

  /// Reads up to `limit` bytes. Returns an empty array at the end of the file and after an error, nil if nothing is
  /// available yet or the call was interrupted.
  public static func read(from descriptor: Int32, limit: Int = 65536) -> [UInt8]? {
    var shouldRetry = false
    let bytes = [UInt8](unsafeUninitializedCapacity: limit) { buffer, count in
      let result = systemRead(descriptor, buffer.baseAddress!, limit)
      shouldRetry = result < 0 && (errno == EINTR || errno == EAGAIN)
      count = max(result, 0)
    }
    return shouldRetry ? nil : bytes
  }

  /// Reads a whole file, which may be a pipe. Returns nil if it can't be read; `errno` has the reason, which is
  /// `EFBIG` if the file exceeds the limit.
  public static func contents(of path: String, limit: SizeLimit) -> [UInt8]? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    if descriptor < 0 { return nil }
    defer { close(descriptor) }
    guard let bytes = rest(of: descriptor, stoppingBeyond: limit) else { return nil }
    guard bytes.count <= limit.bytes else {
      errno = EFBIG
      return nil
    }
    return bytes
  }

  /// Reads an open file to its end, or until more than `limit` has been read. Returns nil if that fails.
  public static func rest(of descriptor: Int32, stoppingBeyond limit: SizeLimit) -> [UInt8]? {
    var bytes: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 65536)
    while bytes.count <= limit.bytes {
      let count = systemRead(descriptor, &chunk, chunk.count)
      if count == 0 { break }
      if count > 0 { bytes += chunk[..<count] } else if errno != EINTR { return nil }
    }
    return bytes
  }

  /// The entries of a directory in no particular order, without `.` and `..`. Returns nil if it can't be read; `errno`
  /// has the reason. `isKnownFile` is true for regular files, if the file system reports types.
  public static func entries(in path: String) -> [(name: [UInt8], isKnownFile: Bool)]? {
    guard let directory = opendir(path) else { return nil }
    defer { closedir(directory) }
    var entries: [(name: [UInt8], isKnownFile: Bool)] = []
    while true {
      errno = 0
      guard let entry = readdir(directory) else { return errno == 0 ? entries : nil }
      let name = withUnsafePointer(to: &entry.pointee.d_name) { start in
        let length = strlen(UnsafeRawPointer(start).assumingMemoryBound(to: CChar.self))
        return [UInt8](UnsafeRawBufferPointer(start: start, count: Int(length)))
      }
      if name.elementsEqual(".".utf8) || name.elementsEqual("..".utf8) { continue }
      entries.append((name, Int(entry.pointee.d_type) == Int(DT_REG)))
    }
  }

  /// The entries whose names are numbers, such as descriptors or process IDs.
  static func numberedEntries(in path: String) -> [Int32]? {
    entries(in: path)?.compactMap { Int32(String(decoding: $0.name, as: UTF8.self)) }
  }

  public static func errorText(_ code: Int32 = errno) -> String { String(cString: strerror(code)) }

  /// Like `poll` for input, but on macOS it also works with terminals and named pipes.
  public static func pollInput(_ sources: inout [pollfd], milliseconds: Int32) -> Int32 {
    etch_poll_input(&sources, Int32(sources.count), milliseconds)
  }

  /// The files that match a shell pattern.
  public static func paths(matching pattern: String) -> [String] {
    var matches = glob_t()
    defer { globfree(&matches) }
    guard glob(pattern, 0, nil, &matches) == 0 else { return [] }
    return (0..<Int(matches.gl_pathc)).compactMap { matches.gl_pathv[$0] }.map { String(cString: $0) }
  }
}

// Wrappers for the C functions `write` and `read`, which the methods of `SystemCalls` shadow.
private func systemWrite(_ descriptor: Int32, _ bytes: UnsafeRawPointer, _ count: Int) -> Int {
  write(descriptor, bytes, count)
}
private func systemRead(_ descriptor: Int32, _ bytes: UnsafeMutableRawPointer, _ count: Int) -> Int {
  read(descriptor, bytes, count)
}
