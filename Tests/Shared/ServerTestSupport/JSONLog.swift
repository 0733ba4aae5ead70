import Foundation
import Testing

/// Reads the log of `etch serve`.
enum JSONLog {
  /// Parses the lines of a log.
  static func lines(_ log: String) throws -> [[String: Any]] {
    try log.split(separator: "\n").map { line in
      try #require(try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any], "\(line)")
    }
  }

  static func messages(_ log: String) throws -> [String] { try lines(log).compactMap { $0["msg"] as? String } }
}
