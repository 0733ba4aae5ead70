import DiskIO
import Platform

/// A history file in libedit's format, shared by several sessions.
///
/// An entry is appended by one `write` while the file is locked. If the file far exceeds its limit, it is replaced by a
/// shorter one with `rename`. Sessions that wait for the old file's lock detect this and open the new file.
struct HistoryFile {
  let path: String
  /// Number of entries kept when the file is trimmed.
  let limit: Int
  /// The number of entries in the file, not counting those that other sessions have added since it was read.
  private var count = 0

  struct Failure: Error, Equatable {
    var message: String
  }

  init(path: String, limit: Int) {
    // Resolve a link now, so that trimming replaces its target and not the link.
    let resolved = realpath(path, nil)
    defer { free(resolved) }
    self.path = resolved.map { String(cString: $0) } ?? path
    self.limit = max(limit, 1)
  }

  /// The entries, oldest first. A missing file is an empty history.
  mutating func read() throws(Failure) -> [String] {
    if isDeviceOrPipe { return [] }
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else {
      if errno == ENOENT { return [] }
      throw failure()
    }
    defer { close(descriptor) }
    guard flock(descriptor, LOCK_SH) == 0 else { throw failure() }
    let lines = Self.lines(in: descriptor)
    count = lines.count
    return lines.map { HistoryText.decode($0) }
  }

  mutating func append(_ entry: String) throws(Failure) {
    if isDeviceOrPipe { return }
    let descriptor = try openLocked()
    defer { close(descriptor) }
    let end = lseek(descriptor, 0, SEEK_END)
    // End an incomplete line left by a full disk, so that it doesn't damage this entry.
    var last = Self.newline
    if end > 0 { _ = pread(descriptor, &last, 1, end - 1) }
    let missingNewline = last == Self.newline ? "" : "\n"
    let start = end == 0 ? HistoryText.header + "\n" : missingNewline
    guard SystemCalls.write(start + HistoryText.encode(entry) + "\n", to: descriptor) else { throw failure() }
    count += 1
    if count > limit + max(limit / 4, 16) { try trim(descriptor) }  // The margin keeps rewrites rare.
  }

  /// True for a special file, such as a link to /dev/null that turns the history off. It is left alone, because
  /// appending would change its permissions and trimming would replace it.
  private var isDeviceOrPipe: Bool {
    var status = stat()
    return stat(path, &status) == 0 && ![S_IFREG, S_IFDIR].contains(status.st_mode & S_IFMT)
  }

  /// Opens the file for appending, creates it if necessary, and locks it.
  private func openLocked() throws(Failure) -> Int32 {
    while true {
      let descriptor = open(path, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0o600)
      guard descriptor >= 0 else { throw failure() }
      guard flock(descriptor, LOCK_EX) == 0 else {
        defer { close(descriptor) }
        throw failure()
      }
      var locked = stat()
      var named = stat()
      guard fstat(descriptor, &locked) == 0, stat(path, &named) == 0, locked.st_ino == named.st_ino else {
        close(descriptor)  // Another session renamed a new file into place while this one waited.
        continue
      }
      if locked.st_mode & 0o077 != 0 { fchmod(descriptor, 0o600) }  // Keeps the history private.
      return descriptor
    }
  }

  private static let newline = UInt8(ascii: "\n")

  /// The encoded entries, without an incomplete last one. Of an oversized file, only the end is read.
  private static func lines(in descriptor: Int32) -> [ArraySlice<UInt8>] {
    let start = max(0, lseek(descriptor, 0, SEEK_END) - off_t(SizeLimit.standard.bytes))
    lseek(descriptor, start, SEEK_SET)
    var bytes = SystemCalls.rest(of: descriptor, stoppingBeyond: .standard) ?? []
    if start > 0 { bytes.trimPrefix { $0 != newline } }  // The first line may be partial.
    return bytes[..<(bytes.lastIndex(of: newline) ?? 0)].split(separator: newline)
      .filter { !$0.elementsEqual(HistoryText.header.utf8) }
  }

  /// Keeps only the newest entries. The file must be locked by `descriptor`.
  private mutating func trim(_ descriptor: Int32) throws(Failure) {
    let kept = Self.lines(in: descriptor).suffix(limit)
    let text = ([HistoryText.header] + kept.map { String(decoding: $0, as: UTF8.self) }).joined(separator: "\n") + "\n"
    do throws(DiskError) {
      let replacement = try AtomicFile(path)
      try replacement.append(Array(text.utf8))
      try replacement.commit()
    } catch {
      throw Failure(message: "\(path): \(error.systemText)")
    }
    count = kept.count
  }

  private func failure() -> Failure { Failure(message: "\(path): \(SystemCalls.errorText())") }
}
