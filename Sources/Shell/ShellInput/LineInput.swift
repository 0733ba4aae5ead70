/// The input that a running command can read: the following lines, as for `txn`, or standard input, as for
/// `put KEY < FILE`.
package protocol LineInput: Sendable {
  /// Returns the next line without its newline; nil at the end. Shows `prompt` if a person types.
  func nextLine(prompt: String) async throws -> [UInt8]?
  /// Returns a line that a person types after seeing the question. Type-ahead input is discarded.
  func nextAnswer(to question: String) async throws -> [UInt8]?
  /// Passes each buffered line to `take`, which is faster than calling `nextLine` repeatedly. If `take` returns false,
  /// stops and leaves that line unread.
  func takeBufferedLines(_ take: (UnsafeRawBufferPointer) -> Bool)
  /// True if a person types the next line.
  var isTyped: Bool { get }
  /// The input from which to read answers to questions; nil if the session is not interactive.
  var person: (any LineInput)? { get }
  /// The number of the last line from ``nextLine(prompt:)``, counted from 1.
  var lineNumber: Int { get }
  /// True once the last line has been read, if no newline followed it.
  var endsWithoutNewline: Bool { get }
  /// True if the last line from ``nextLine(prompt:)`` ended with CRLF.
  var lineEndedWithCRLF: Bool { get }
  /// Reads a line without echoing it or saving it in the history; nil if no person is there.
  func nextSecret(prompt: String) async throws -> String?
  /// Returns the rest of the input, for a value from standard input. Nil if standard input is the script itself, or a
  /// person typing commands.
  func remainingBytes() async throws -> [UInt8]?
  /// The input for lines that a command reads from standard input, such as those of `import -`.
  func data() async throws -> any LineInput
  /// The name of the script that the lines are part of; nil if they are data, or typed.
  var scriptName: String? { get }
  /// Suggests a command for the next prompt, if a person types there.
  func suggest(_ line: String)
}

extension LineInput {
  package func nextAnswer(to question: String) async throws -> [UInt8]? { try await nextLine(prompt: question) }

  package func takeBufferedLines(_ take: (UnsafeRawBufferPointer) -> Bool) {}

  package var endsWithoutNewline: Bool { false }

  package var lineEndedWithCRLF: Bool { false }

  package var isTyped: Bool { false }

  package var person: (any LineInput)? { isTyped ? self : nil }

  /// Returns nil, because a script cannot be prompted for a password.
  package func nextSecret(prompt: String) async throws -> String? { nil }

  package func data() async throws -> any LineInput { self }

  package var scriptName: String? { nil }

  package func suggest(_ line: String) {}
}
