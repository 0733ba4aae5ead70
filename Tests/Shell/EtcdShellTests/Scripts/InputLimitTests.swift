import TestSupport
import Testing

@Suite("Limits of input that is held in memory", .timeLimit(.minutes(5)))
struct InputLimitTests {
  @Test(
    "Endless input is refused with an error that names the limit", .limitsMemory,
    arguments: [
      ("etch -c 'let x = !yes'", "the value for x is larger than 64 MiB"),
      ("etch -c 'let x = !cat /dev/zero'", "the value for x is larger than 64 MiB"),
      ("etch -c 'let x = !while true; do yes; done'", "the value for x is larger than 64 MiB"),
      ("etch -c 'let x = version | yes'", "the value for x is larger than 64 MiB"),
      ("etch serve --config-file /dev/zero", "the file is larger than 1 MiB"),
      ("etch --endpoints unixs://none.sock --cacert /dev/zero get a", "the file is larger than 64 MiB"),
      ("etch --endpoints unix://none.sock --user root get a < /dev/zero", "is longer than 1 MiB"),
    ])
  func endless(line: String, message: String) async throws {
    let output = try await runInShell("ulimit -d 1500000; \(line)")
    #expect(output.status != 0 && output.text.contains(message), "\(output)")
  }

  @Test("Thousands of nested commands are refused without a crash")
  func nesting() async throws {
    let line = String(repeating: "time ", count: 5000) + "echo a\n"
    let output = try await Program.run(Program.etch, [], input: Array(line.utf8))
    #expect(output.status == 128 && output.errorText.contains("more than 64 levels deep"), "\(output)")
  }

  @Test("A variable holds exactly 64 MiB", arguments: [0, 1])
  func largestVariable(excess: Int) async throws {
    let output = try await runInShell("etch -c 'let x = !head -c \(64 << 20 + excess) /dev/zero'")
    #expect((output.status == 0) == (excess == 0), "\(output)")
  }

  @Test(
    "Input that can be as large as a database is refused before the memory runs out", .limitsMemory,
    arguments: ["yes '' | etch -c 'import -'", "cat /dev/zero | etch --from-snapshot - -c 'get a'"])
  func relativeToMemory(line: String) async throws {
    let output = try await runInShell("ulimit -d 600000; \(line)")
    #expect(output.status != 0 && output.text.contains("is too large to read into memory"), "\(output)")
  }
}
