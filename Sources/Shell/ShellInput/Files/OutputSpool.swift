import DiskIO
import Platform
import ShellLanguage
import ShellTerminal
import Synchronization

/// Holds the output of `COMMAND > FILE` until it is complete, so that a failed backup doesn't destroy the previous one.
///
/// The file is then written in place as usual. Renaming a new file over it would break hard links, mounts
/// and readers that have it open.
package final class OutputSpool: Console.Sink {
  private let path: String
  private let descriptor: Int32
  private let errors: Console
  private let writeError = Mutex<Int32?>(nil)

  /// Nil if the file has no contents to lose, or if no temporary file can be created in its directory.
  package init?(replacing path: String, errors: Console) {
    guard hasContent(path) else { return nil }
    // Create the spool on the same disk as the file, so that a full disk is detected before the file is truncated.
    var name = Array("\(PosixDisk.folder(of: PosixDisk.resolvingSymlinks(path)))/.etch-XXXXXX".utf8CString)
    let descriptor = mkstemp(&name)
    guard descriptor >= 0 else { return nil }
    unlink(name)
    self.path = path
    self.descriptor = descriptor
    self.errors = errors
  }

  deinit { close(descriptor) }

  package func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors { return errors.writeError(String(decoding: bytes, as: UTF8.self)) }
    writeError.withLock { error in
      if error == nil, !SystemCalls.write(bytes, to: descriptor) { error = errno }
    }
  }

  /// Sends the spooled output to the receiver. If spooling failed, throws without opening the file.
  package func send(to receiver: @autoclosure () -> any OutputReceiver) async throws(ShellError) {
    if let error = writeError.withLock({ $0 }) { throw ShellError(DiskError(.write, path, errno: error)) }
    if lseek(descriptor, 0, SEEK_CUR) == 0 { return }  // Without any output, leave the file as it is.
    lseek(descriptor, 0, SEEK_SET)
    await receiver().write(contentsOf: descriptor)
  }
}
