import DiskIO

/// Why a backend file can't be read or written.
public enum BoltError: Error, Sendable, Equatable {
  case disk(DiskError)
  /// The file has another format, or both of its meta pages are damaged.
  case notBackendFile(path: String)
  case damaged(path: String, page: UInt64, what: String)
}

extension BoltError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .disk(let error): error.description
    case .notBackendFile(let path): "\(path) is not a backend file, or both of its meta pages are damaged"
    case .damaged(let path, let page, let what): "the backend file \(path) is damaged at page \(page): \(what)"
    }
  }

  public static let damageRemedy = """
    keep the file, which was not changed; use another snapshot, or see `help recovery` to recover keys from the \
    damaged file
    """

  public var remedy: String? {
    switch self {
    case .disk(let error): error.remedy
    case .notBackendFile, .damaged: Self.damageRemedy
    }
  }
}

/// Runs disk calls and wraps their errors.
func withBoltError<Result>(_ body: () throws(DiskError) -> Result) throws(BoltError) -> Result {
  do throws(DiskError) { return try body() } catch { throw .disk(error) }
}
