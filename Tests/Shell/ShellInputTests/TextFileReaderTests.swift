import TestSupport
import Testing

@testable import ShellInput

@Suite("Decoding text files", .timeLimit(.minutes(5)))
struct TextFileReaderTests {
  private static let text = "put a 😀\nput b é\n"

  @Test(
    "The sizes of the pieces don't affect the text",
    arguments: [
      Array(text.utf8), [0xef, 0xbb, 0xbf] + text.utf8, Array(text.replacing("\n", with: "\r").utf8),
      [0xff, 0xfe] + text.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] },
      [0xfe, 0xff] + text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xff)] },
    ] as [[UInt8]], [1, 3, 100])
  func pieces(bytes: [UInt8], size: Int) throws {
    var reader = TextFileReader(name: "f")
    var result: [UInt8] = []
    for start in stride(from: 0, to: bytes.count, by: size) {
      result += try reader.read(Array(bytes[start...].prefix(size)))
    }
    result += try reader.read(nil)
    #expect(result == Array(Self.text.utf8) && reader.firstNonUTF8Line == nil)
  }

  @Test("UTF-8 is passed on as soon as its first line is complete")
  func streams() throws {
    var reader = TextFileReader(name: "f")
    #expect(try reader.read(Array("a\n".utf8)) + reader.read(Array("b".utf8)) == Array("a\nb".utf8))
  }

  @Test("An incomplete character of UTF-16 is an error", arguments: [[0x00, 0xd8, 0x0a, 0x00], [0x0a, 0x00, 0x61]])
  func brokenUTF16(units: [UInt8]) {
    #expect(throws: (any Error).self) { try TextFileReader.text(of: [0xff, 0xfe] + units, name: "f") }
  }

  @Test("A script in another encoding gets the same result from a pipe as from a file")
  func pipeLikeFile() async throws {
    let output = try await runInShell(
      #"""
      printf 'put a 1\nput city K\xf6ln\n' > f
      etch --nodes 1 --warnings-as-errors < f > from-file 2>&1; echo $?
      cat f | etch --nodes 1 --warnings-as-errors > from-pipe 2>&1; echo $?
      grep -c 'stdin:2: the line is not valid UTF-8' from-file from-pipe
      """#)
    #expect(output.text == "128\n128\nfrom-file:1\nfrom-pipe:1\n")
  }
}
