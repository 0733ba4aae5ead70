import Platform
import ShellLanguage
import Synchronization

/// A file whose beginning can be looked at before it is read, even if it is a pipe.
package final class PeekedFile: Sendable {
  package let path: String
  /// The size in bytes, or nil if this is not a regular file.
  package let size: Int?
  private let descriptor: Int32
  private let stream: InputFile
  private let peeked = Mutex<[UInt8]>([])

  package static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  package static func isDirectory(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
  }

  /// - Parameter path: `-` for standard input.
  package init(_ path: String) throws(ShellError) {
    descriptor = path == "-" ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0) : open(path, InputFile.openFlags)
    guard descriptor >= 0 else { throw cannotRead(path) }
    self.path = path
    size = ScriptReader.size(of: descriptor)
    stream = InputFile(descriptor: descriptor, name: path, isOwned: true)
  }

  /// The first bytes: at least this many, unless the file is shorter. ``next()`` still returns them.
  package func head(_ count: Int) async throws(ShellError) -> [UInt8] {
    if size != nil {
      // Bypass `stream`, whose read-ahead thread would block forever if the caller never reads the rest.
      var head = [UInt8](repeating: 0, count: count)
      let length = pread(descriptor, &head, count, 0)
      guard length >= 0 else { throw cannotRead(path) }
      return Array(head[..<length])
    }
    while peeked.withLock({ $0.count < count }), let piece = try await read() { peeked.withLock { $0 += piece } }
    return peeked.withLock { $0 }
  }

  /// Returns the next bytes, in pieces of any size; nil at the end.
  package func next() async throws(ShellError) -> [UInt8]? {
    let head = peeked.withLock { exchange(&$0, with: []) }
    return head.isEmpty ? try await read() : head
  }

  private func read() async throws(ShellError) -> [UInt8]? { try await stream.next {} }
}
