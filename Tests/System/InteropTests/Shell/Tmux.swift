import TestSupport

/// A separate tmux server with one window, which shows a screen as a person sees it.
final class Tmux: Sendable {
  let folder = TemporaryFolder()

  /// - Parameter program: a shell command.
  init(_ program: String, columns: Int, rows: Int) throws {
    try command("-u", "-f", "/dev/null", "new-session", "-d", "-x", "\(columns)", "-y", "\(rows)", program)
  }

  deinit { _ = try? command("kill-server") }

  @discardableResult
  func command(_ arguments: String...) throws -> String {
    let output = try Program.runBlocking("tmux", ["-S", folder.file("socket")] + arguments)
    guard output.status == 0 else { throw Program.Failure("tmux \(arguments): \(output)") }
    return output.text
  }

  func type(_ text: String) throws { try command("send-keys", "-l", text) }
  func press(_ keys: String...) throws { for key in keys { try command("send-keys", key) } }

  var lines: [String] {
    get throws {
      try command("capture-pane", "-p").split(separator: "\n", omittingEmptySubsequences: false).dropLast()
        .map(String.init)
    }
  }

  var cursor: [Int] {
    get throws {
      try command("display-message", "-p", "#{cursor_y} #{cursor_x}").split(whereSeparator: \.isWhitespace)
        .compactMap { Int($0) }
    }
  }

  func waitForLines(where isWanted: ([String]) -> Bool) async throws {
    var shown: [String] = []
    try await eventually(every: .milliseconds(20), orElse: "the screen shows:\n\(shown.joined(separator: "\n"))") {
      shown = try lines
      return isWanted(shown)
    }
  }

  /// Waits until the screen's text, without the white space at its end, is as wanted, and returns it.
  @discardableResult
  func waitForText(where isWanted: (String) -> Bool) async throws -> String {
    var text = ""
    try await waitForLines { lines in
      text = lines.joined(separator: "\n")
      while text.last?.isWhitespace == true { text.removeLast() }
      return isWanted(text)
    }
    return text
  }
}
