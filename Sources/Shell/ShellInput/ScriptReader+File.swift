import Platform
import ShellLanguage
import Synchronization

extension ScriptReader {
  package static func file(_ path: String) throws(ShellError) -> ScriptReader {
    let descriptor = try openForReading(path)
    return ScriptReader(name: path, file: InputFile(descriptor: descriptor, name: path, isOwned: true)) {}
  }

  /// - Parameter beforeWaiting: called before the script waits for more input.
  package convenience init(name: String, file: InputFile, beforeWaiting: @escaping @Sendable () -> Void) {
    let size = Self.size(of: file.descriptor)
    // Bash passes a long here-document as a regular file, which it has deleted.
    var status = stat()
    let isNamedFile = size != nil && fstat(file.descriptor, &status) == 0 && status.st_nlink > 0
    self.init(name: name, size: size, isNamedFile: isNamedFile) { _ in
      try await file.next(beforeWaiting: beforeWaiting)
    } hasArrived: {
      file.hasPiece
    } makeCopy: {
      guard let size else { return nil }
      let offset = Mutex(lseek(file.descriptor, 0, SEEK_CUR))
      return ScriptReader(name: name, size: size, isNamedFile: isNamedFile) { _ in
        offset.withLock { file.piece(at: &$0) }
      }
    }
  }

  package static func file(_ file: PeekedFile) -> ScriptReader {
    ScriptReader(name: file.path, size: file.size) { _ in try await file.next() }
  }

  /// The size of a regular file; nil for a pipe and anything else.
  package static func size(of descriptor: Int32) -> Int? {
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    return Int(status.st_size)
  }
}

package func cannotRead(_ path: String, _ error: Int32 = errno) -> ShellError {
  ShellError("cannot read \(path): \(SystemCalls.errorText(error))", status: ExitStatus.io)
}

/// - Returns: the file's descriptor.
package func openForReading(_ path: String) throws(ShellError) -> Int32 {
  let descriptor = open(path, InputFile.openFlags)
  guard descriptor >= 0 else { throw cannotRead(path) }
  var status = stat()
  guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT != S_IFDIR else {
    close(descriptor)
    throw cannotRead(path, EISDIR)
  }
  return descriptor
}
