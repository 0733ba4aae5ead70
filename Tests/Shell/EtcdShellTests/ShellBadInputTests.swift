import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("Bad input", .timeLimit(.minutes(5)))
struct ShellBadInputTests {
  @Test(
    "Quotes are advised only if they could remove the extra arguments",
    arguments: [
      ("put /a two words", true), ("put /job ls /tmp", true), ("put /my key /tmp", true), ("ls /my files", true),
      ("grep two words /a", true), ("cp /my key /other key", true), ("snapshot save my backup.db", true),
      ("role add read only", true), ("grep db1 /a /b", false), ("cp /a /b /dir/", false), ("ls /a /b", false),
      ("get /a /b /c", false), ("del /a /b /c d", false), ("lease grant 5 6", false), ("exit 1 2", false),
      ("member remove a b", false), ("lease revoke 1 2", false), (":set timing on off", false),
    ])
  func adviceToQuote(line: String, isAdvised: Bool) async throws {
    let errors = try await runScript(Array(line.utf8), named: "line").errors
    #expect(errors.contains("usage:") && errors.contains("quote any argument") == isAdvised, "\(errors)")
  }

  private static let longSize = TestTier.current == .everyday ? 2 << 20 : 10 << 20

  static let binaries: [(name: String, bytes: [UInt8], status: Int32, errors: String)] = [
    (
      "a NUL byte", Array("put a b\u{0}c".utf8), 128,
      "line:1:8: the line contains a NUL byte\n  remedy: "
        + "check that the input is UTF-8 text; to use a NUL byte in a key or value, write $'\\x00'\n"
    ),
    (
      "UTF-16 without a byte order mark", [0x67, 0, 0x65, 0], 128,
      "line:1:2: the line contains a NUL byte\n  remedy: "
        + "check that the input is UTF-8 text; to use a NUL byte in a key or value, write $'\\x00'\n"
    ),
    (
      "bytes that are no text", [0xC3, 0x28, 0x1B, 0x5B, 0x20, 0x61], 1,
      "line:1:1: unknown command \"\\xc3(\\x1b[\"\n  remedy: use `help` to list the commands\n"
    ),
    (
      "an escape sequence", Array("get a \u{1b}[31m x".utf8), 128,
      """
      line:1:13: get command needs one argument as key and an optional argument as range_end
        cause:  get does not take the extra argument "x"
        usage: get [flags] <key> [range_end]
        remedy: quote any argument that contains spaces

      """
    ),
    (
      "a long value", Array("put a ".utf8) + [UInt8](repeating: 0x78, count: longSize), 1,
      """
      line:1:1: etcdserver: request is too large
        cause:  the request is \(longSize + 1) bytes; the limit is 1572864
        remedy: split the request, or store large values elsewhere and keep only their location in etcd

      """
    ),
    (
      "a long command", [UInt8](repeating: 0x78, count: longSize) + " a".utf8, 1,
      "line:1:1: unknown command \"\(String(repeating: "x", count: 64))… (\(longSize) bytes)\"\n"
        + "  remedy: use `help` to list the commands\n"
    ),
    (
      "a long quote that is never closed", Array("put a '".utf8) + [UInt8](repeating: 0x0A, count: longSize), 128,
      "line:1:7: the quote ' is never closed\n"
    ),
  ]

  @Test("Binary input and very long lines are refused", arguments: ShellBadInputTests.binaries.indices)
  func isRefused(index: Int) async throws {
    let entry = Self.binaries[index]
    let (status, _, errors) = try await runScript(entry.bytes, named: "line")
    #expect(errors == entry.errors, "\(entry.name)")
    #expect(status == entry.status, "\(entry.name)")
  }
}
