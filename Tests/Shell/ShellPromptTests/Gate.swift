import Foundation
import TestSupport
import Testing

/// A command that runs until the test lets it end.
struct Gate {
  private let folder = TemporaryFolder()

  var command: String { "source \(pipe)" }
  private var pipe: String { folder.file("pipe") }

  init() throws { try #require(mkfifo(pipe, 0o600) == 0) }

  /// Waits until the command has begun, and ends it.
  func open() throws { _ = try Program.runBlocking("sh", ["-c", #"echo >"$0""#, pipe]) }
}
