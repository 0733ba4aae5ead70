import EtcdAPI
import Logging
import Synchronization

/// A value that is read from files, and read again when they have changed. If the changed files can't be used, a warning is
/// logged and the previous value stays: someone may be replacing them, one after the other.
final class Reloading<Value: Sendable>: Sendable {
  private let files: [String]
  private let metadata: Logger.Metadata
  private let logger: Logger
  private let read: @Sendable () throws(EtcdError) -> Value
  /// The stamps are those of the last attempt, whether the files could be used or not.
  private let state: Mutex<(value: Value, version: Int, stamps: [FileStamp?])>

  /// - Parameter kind: names the first file in the log, such as `cert-file`.
  /// - Throws: an error that names the file that can't be used.
  init(
    _ kind: String, _ files: [String?], _ logger: Logger, read: @escaping @Sendable () throws(EtcdError) -> Value
  ) throws(EtcdError) {
    self.files = files.compactMap { $0 }
    metadata = [kind: "\(self.files.first ?? "")"]
    self.logger = logger
    self.read = read
    let stamps = self.files.map(FileStamp.init)
    state = Mutex((try read(), 0, stamps))
  }

  /// - Returns: the value, and a number that changes with it.
  func current() -> (value: Value, version: Int) {
    let stamps = files.map(FileStamp.init)
    return state.withLock { state in
      if stamps == state.stamps { return (state.value, state.version) }
      state.stamps = stamps
      do throws(EtcdError) {
        state.value = try read()
        state.version += 1
        logger.info("reloaded TLS files", metadata: metadata)
      } catch {
        logger.warning(
          "failed to reload TLS files; still using the previous ones",
          metadata: ["error": "\(error.message): \(error.cause ?? "")"])
      }
      return (state.value, state.version)
    }
  }
}
