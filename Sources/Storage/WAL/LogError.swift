import DiskIO

/// Why a log can't be read or written.
public enum LogError: Error, Sendable, Equatable {
  case disk(DiskError)
  /// Bytes that were written completely have changed.
  case damaged(path: String, offset: Int, what: String)
  /// The first segment, or one in between, is missing.
  case missingSegment(folder: String, what: String)
}

/// A record that the log's owner can't accept, although its checksum is right.
public struct InvalidRecord: Error, Equatable {
  public var what: String

  public init(_ what: String) { self.what = what }
}

extension LogError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .disk(let error): error.description
    case .damaged(let path, let offset, let what): "the log \(path) is damaged at byte \(offset): \(what)"
    case .missingSegment(let folder, let what): "the log in \(folder) is incomplete: \(what)"
    }
  }
}
