import ShellTerminal

/// Standard input of a one-shot, which belongs to its command.
package final class OneShotInput: LineInput {
  private let reader: ScriptReader
  private let file: InputFile

  /// - Parameter beforeWaiting: called if a line is needed that has not arrived yet.
  package init(file: InputFile, beforeWaiting: @escaping @Sendable () -> Void) {
    self.file = file
    reader = ScriptReader(name: "stdin") { _ in try await file.next(beforeWaiting: beforeWaiting) }
  }

  package func nextLine(prompt: String) async throws -> [UInt8]? { try await reader.nextLine(prompt: prompt) }

  package var lineNumber: Int { reader.lineNumber }

  package func nextSecret(prompt: String) async throws -> String? { Secret.read(prompt) }

  package func remainingBytes() async throws -> [UInt8]? {
    var bytes: [UInt8] = []
    while let piece = try await file.next(beforeWaiting: {}) { bytes += piece }
    return bytes
  }
}
