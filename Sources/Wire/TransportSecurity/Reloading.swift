import EtcdAPI
import Logging
import Synchronization

/// A value that is read from files, and read again when they have changed. If the changed files can't be used, a
/// warning is logged and the previous value is kept, because someone may be replacing the files one at a time.
final class Reloading<Value: Sendable>: Sendable {
  struct Current {
    var value: Value
    /// Changes whenever the value or the problem does.
    var version = 0
    /// Why the files can't be used as they are now.
    var problem: EtcdError?
    /// The files' stamps at the last attempt to read them.
    fileprivate var stamps: [FileStamp?]
  }

  private let files: [String]
  private let metadata: Logger.Metadata
  private let logger: Logger
  private let consequence: String
  private let read: @Sendable () throws(EtcdError) -> Value
  private let state: Mutex<Current>

  /// - Parameters:
  ///   - logKey: names the first file in the log, such as `cert-file`.
  ///   - consequence: for the log, what happens while the files can't be used.
  /// - Throws: an error that names the file that can't be used.
  init(
    _ logKey: String, _ files: [String?], _ logger: Logger,
    onFailure consequence: String = "still using the previously loaded files",
    read: @escaping @Sendable () throws(EtcdError) -> Value
  ) throws(EtcdError) {
    self.files = files.compactMap { $0 }
    metadata = [logKey: "\(self.files.first ?? "")"]
    self.logger = logger
    self.consequence = consequence
    self.read = read
    let stamps = self.files.map(FileStamp.init)
    state = Mutex(Current(value: try read(), stamps: stamps))
  }

  func current() -> Current {
    let stamps = files.map(FileStamp.init)
    return state.withLock { state in
      let hasChanged = stamps != state.stamps
      // After a failure, retry even if the stamps are unchanged, because a fix such as `chown` doesn't alter them.
      guard hasChanged || state.problem != nil else { return state }
      do throws(EtcdError) {
        state = Current(value: try read(), version: state.version + 1, stamps: stamps)
        logger.info("reloaded TLS files", metadata: metadata)
      } catch {
        guard hasChanged else { return state }  // A failure of these files has already been logged.
        state = Current(value: state.value, version: state.version + 1, problem: error, stamps: stamps)
        logger.warning(
          "failed to reload TLS files; \(consequence)", metadata: ["error": "\(error.message): \(error.cause ?? "")"])
      }
      return state
    }
  }
}
