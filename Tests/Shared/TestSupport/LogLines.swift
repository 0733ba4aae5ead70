import Logging
import Synchronization

/// Collects log messages as `level message key=value…`.
public final class LogLines: Sendable {
  private let state = Mutex<[String]>([])
  private let level: Logger.Level

  public init(_ level: Logger.Level = .info) { self.level = level }

  public var lines: [String] { state.withLock { $0 } }

  public var logger: Logger { Logger(label: "test") { _ in Handler(log: self, logLevel: level) } }

  /// Waits for a line that contains all the texts.
  public func wait(for texts: String...) async throws {
    try await eventually(orElse: "no line has \(texts); the log ends with \(lines.suffix(5))") {
      lines.contains { line in texts.allSatisfy(line.contains) }
    }
  }

  private struct Handler: LogHandler {
    let log: LogLines
    var logLevel: Logger.Level
    var metadata: Logger.Metadata = [:]

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
      get { metadata[key] }
      set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
      let pairs = (event.metadata ?? [:]).sorted { $0.key < $1.key }.map { " \($0.key)=\($0.value)" }.joined()
      log.state.withLock { $0.append("\(event.level) \(event.message)\(pairs)") }
    }
  }
}
