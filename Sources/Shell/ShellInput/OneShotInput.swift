import ShellLanguage
import ShellTerminal
import Synchronization

/// A command's data input, from standard input or a file. Unlike a script, it contains no further commands.
package final class OneShotInput: LineInput {
  private final class Pieces: Sendable {
    let file: InputFile
    /// The bytes that `hasMore()` has read ahead.
    let lookahead = Mutex<[UInt8]?>(nil)

    init(_ file: InputFile) { self.file = file }

    func next(beforeWaiting: () -> Void) async throws(ShellError) -> [UInt8]? {
      if let piece = lookahead.withLock({ $0.take() }) { return piece }
      return try await file.next(beforeWaiting: beforeWaiting)
    }
  }

  private let reader: ScriptReader
  private let pieces: Pieces

  /// - Parameter beforeWaiting: called if a line is needed that has not arrived yet.
  package init(file: InputFile, beforeWaiting: @escaping @Sendable () -> Void) {
    let pieces = Pieces(file)
    self.pieces = pieces
    reader = ScriptReader(name: "stdin") { _ in try await pieces.next(beforeWaiting: beforeWaiting) }
  }

  package func nextLine(prompt: String) async throws -> [UInt8]? { try await reader.nextLine(prompt: prompt) }

  package func takeBufferedLines(_ take: (UnsafeRawBufferPointer) -> Bool) { reader.takeBufferedLines(take) }

  package var endsWithoutNewline: Bool { reader.endsWithoutNewline }

  package var lineEndedWithCRLF: Bool { reader.lineEndedWithCRLF }

  package var lineNumber: Int { reader.lineNumber }

  package func nextSecret(prompt: String) async throws -> String? { try Secret.read(prompt) }

  package func remainingBytes() async throws -> [UInt8]? {
    var bytes = reader.takeUnread()
    while let piece = try await pieces.next(beforeWaiting: {}) {
      guard bytes.count + piece.count <= statementLimit else {
        throw ShellError(
          "the input is longer than \(statementLimit >> 20) MiB",
          cause: "by default, etcd accepts requests of up to 1.5 MiB (set by the server's --max-request-bytes)")
      }
      bytes += piece
    }
    return bytes
  }

  /// Waits until there is something to read, or the input has ended.
  package func hasMore() async throws -> Bool {
    if reader.hasMore { return true }
    let piece = try await pieces.next {}
    pieces.lookahead.withLock { $0 = piece }
    return piece != nil
  }
}
