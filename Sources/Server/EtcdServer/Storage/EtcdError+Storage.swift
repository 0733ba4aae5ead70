import BoltFile
import DiskIO
import EtcdAPI
import WAL

extension EtcdError {
  /// Wraps a disk error. `message` names the operation that failed.
  public init(_ message: String, _ error: DiskError) {
    let code: Code =
      switch error.reason {
      case .full, .tooManyFiles, .tooLarge: .resourceExhausted
      case .notPermitted: .permissionDenied
      case .locked: .failedPrecondition
      case .missing, .notAFileName, .mountPoint, .deviceFailed, .other: .unavailable
      }
    self.init(code, message, cause: "\(error)", remedy: error.remedy)
  }

  package init(_ message: String, _ error: LogError) {
    switch error {
    case .disk(let error): self.init(message, error)
    case .damaged, .missingSegment:
      self.init(.dataLoss, message, cause: "\(error)", remedy: SharedAdvice.damagedDataDirectory)
    }
  }

  package init(_ message: String, _ error: BoltError) {
    switch error {
    case .disk(let error): self.init(message, error)
    case .notBackendFile, .damaged: self.init(.dataLoss, message, cause: "\(error)", remedy: error.remedy)
    }
  }
}

package func mapDiskError<Result>(
  _ message: String, _ body: () throws(DiskError) -> Result
) throws(EtcdError) -> Result {
  do throws(DiskError) { return try body() } catch { throw EtcdError(message, error) }
}

func mapLogError<Result>(
  _ message: String, _ body: () throws(LogError) -> Result
) throws(EtcdError) -> Result {
  do throws(LogError) { return try body() } catch { throw EtcdError(message, error) }
}
