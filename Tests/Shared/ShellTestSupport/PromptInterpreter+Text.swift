@testable import ShellCore
@testable import ShellInput
@testable import ShellPrompt

extension PromptInterpreter {
  /// Runs the first statement or block of a typed text.
  func run(typed text: String) async throws {
    let reader = ScriptReader(name: "prompt", text: Array(text.utf8), isTyped: true)
    reader.use(session.systemLineRule)
    if let line = try await reader.nextStatement() { try await run(line, readBy: reader) }
  }
}
