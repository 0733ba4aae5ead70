import LineEditing
import ShellInput
import ShellTerminal

/// Reads typed lines, for the prompt and for commands that read their own.
final class PromptInput: LineInput {
  private let sink: PromptSink

  init(sink: PromptSink) { self.sink = sink }

  func read(_ prompt: @autoclosure @escaping @Sendable () -> Prompt, start: LineStart? = nil) async -> Input {
    await sink.readLine(prompt(), start: start)
  }

  func nextLine(prompt: String) async throws -> [UInt8]? { try await line(after: Prompt(prompt)) }

  func nextAnswer(to question: String) async throws -> [UInt8]? { try await line(after: Prompt(question: question)) }

  private func line(after prompt: Prompt) async throws -> [UInt8]? {
    switch await sink.readLine(prompt) {
    case .line(let text), .editor(let text): return Array(text.utf8)
    case .interrupted: throw CancellationError()
    case .endOfFile: return nil
    }
  }

  func nextSecret(prompt: String) async throws -> String? {
    guard let secret = await sink.readSecret(prompt) else { throw CancellationError() }
    return secret
  }

  func suggest(_ line: String) { sink.suggest(line) }

  var isTyped: Bool { true }

  /// Lines at the prompt are not counted, because an error always refers to the line just typed.
  var lineNumber: Int { 1 }

  /// Always nil, because a command cannot read its value from the rest of the input at the prompt.
  func remainingBytes() async throws -> [UInt8]? { nil }
}
