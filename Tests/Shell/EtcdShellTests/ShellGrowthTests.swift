import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellInput

/// Input of ten times the size takes about ten times as long.
@Suite(.timeLimit(.minutes(1))) struct ShellGrowthTests {
  private let pieceSize = 2000

  /// A file that is read in pieces.
  private func reader(of text: [UInt8]) -> ScriptReader {
    var rest = text[...]
    let pieces = stride(from: 0, to: text.count, by: pieceSize).map { _ in
      defer { rest = rest.dropFirst(pieceSize) }
      return Array(rest.prefix(pieceSize))
    }
    let source = Pieces(pieces)
    return ScriptReader(name: "a test", size: text.count) { _ in source.next() }
  }

  private final class Pieces: @unchecked Sendable {
    private var pieces: [[UInt8]]
    init(_ pieces: [[UInt8]]) { self.pieces = pieces.reversed() }
    func next() -> [UInt8]? { pieces.popLast() }
  }

  @Test("A line of an import may be a whole database")
  func longLine() async throws {
    let factor = try await growth(from: 20_000) { size in
      let line = try await reader(of: Array(repeating: 0x61, count: size)).nextLine(prompt: "")
      #expect(line?.count == size)
    }
    #expect(factor < 30)
  }

  @Test("A script may have many lines, and long values")
  func script() async throws {
    for line in ["put a 1\n", "put a '" + String(repeating: "x", count: 4000) + "'\n"] {
      let factor = try await growth(from: 20_000) { size in
        let reader = reader(of: Array(String(repeating: line, count: size / line.utf8.count).utf8))
        while try await reader.nextStatement() != nil {}
      }
      #expect(factor < 30)
    }
  }
}
