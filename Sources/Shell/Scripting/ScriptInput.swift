import ShellCore
import ShellInput
import ShellLanguage
import ShellSyntax

/// The input of a script's commands: its own next lines, and the data that is piped to the program.
struct ScriptInput: LineInput {
  let reader: ScriptReader
  /// Nil if standard input is a terminal, or the script itself.
  let piped: OneShotInput?
  let isCommand: @Sendable (_ firstWord: String) -> Bool

  var isTyped: Bool { reader.isTyped }
  var lineNumber: Int { reader.lineNumber }
  var scriptName: String? { isTyped ? nil : reader.name }

  func nextLine(prompt: String) async throws -> [UInt8]? { try await reader.nextLine(prompt: prompt) }

  func nextAnswer(to question: String) async throws -> [UInt8]? { try await reader.nextAnswer(to: question) }

  func remainingBytes() async throws -> [UInt8]? { try await piped?.remainingBytes() }

  func nextSecret(prompt: String) async throws -> String? {
    try await piped?.nextLine(prompt: prompt).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Chooses the source of a command's data: the script's next lines, or standard input if those lines are commands.
  func data() async throws -> any LineInput {
    if isTyped { return self }
    let next = try await reader.peekWords { _ in true }  // The first words of the next line.
    if let piped {
      let firstWordAfterComments = try await reader.peekWords { $0.first?.hasPrefix("#") == false }?.first
      if let firstWordAfterComments, !beginsCommand(firstWordAfterComments) {
        guard Word(firstWordAfterComments).isAssignment, try await piped.hasMore() else { return self }
        throw ShellError(
          "the next line may be this command's input or an assignment, and data is piped to etch too",
          remedy: "move the assignment before the command; or give the input with `< FILE`",
          status: ExitStatus.invalidInput)
      }
      if try await piped.hasMore() { return piped }
    }
    // The next line is data unless it is a command or a comment. A single word is always data: it may be a password.
    if let next, next.count <= 1 || (!beginsCommand(next[0]) && next[0] != "#") { return self }
    if let piped { return piped }
    throw ShellError(
      "this command needs input, but none was provided",
      cause: "no data follows the command in the script, and nothing is piped to etch",
      remedy: "add `< FILE` to read the input from a file", status: ExitStatus.invalidInput)
  }

  private func beginsCommand(_ word: String) -> Bool {
    word.hasPrefix("!") || isCommand(word) || Keyword(rawValue: word) != nil
  }
}
