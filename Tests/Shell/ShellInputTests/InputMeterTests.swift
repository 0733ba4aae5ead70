import TestSupport
import Testing

@Suite("Limits of input that is held in memory", .timeLimit(.minutes(5)))
struct InputMeterTests {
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
    arguments: TestTier.sample(
      ["cat /dev/zero | etch --from-snapshot - -c 'get a'", "yes '' | etch --nodes 1 -c 'import -'"], every: 2))
  func relativeToMemory(line: String) async throws {
    let output = try await runInShell("ulimit -d 600000; \(line)")
    #expect(output.status != 0 && output.text.contains("is too large to read into memory"), "\(output)")
  }

  @Test(
    "Output waits for a slow program instead of filling the memory", .limitsMemory,
    arguments: TestTier.sample(["get --prefix /", "export /", "snapshot save -", "source reads"], every: 3))
  func slowReader(command: String) async throws {
    let output = try await runInShell(
      """
      head -c 1000000 /dev/zero | tr '\\0' x > value
      seq 200 | sed 's|.*|put /& < value|' > fill
      seq 200 | sed 's|.*|get /&|' > reads
      etch --nodes 1 -f fill -- sh -c "ulimit -d 220000; etch -c '\(command) | { sleep 5; wc -c; }'" | tail -n 1
      """)
    #expect(Int(output.text.filter(\.isNumber)) ?? 0 >= 200_000_000, "\(output)")
  }

  struct Layout: CustomTestStringConvertible {
    let file: String
    var head = ""
    /// The text of one entry for sed, in which & is its number.
    let entry: String
    var tail = ""
    /// A number of entries that is too many.
    var count = 500_000

    var testDescription: String { "\(file): \(head.prefix(10))\(entry.prefix(30))" }
  }

  private static let long = String(repeating: "x", count: 4000)
  private static let layouts = [
    Layout(file: "f.env", entry: "K&=1"),
    Layout(file: "f.json", head: "{", entry: #""k&":"1","#, tail: #""z":"1"}"#),
    Layout(file: "f.json", head: #"{"a":["#, entry: "[{}],", tail: "1]}"),
    Layout(file: "f.json", head: #"{"\#(long)":{"#, entry: #""&":1,"#, tail: #""z":1}}"#, count: 30_000),
    Layout(file: "f.json", head: "[", entry: #"{"key":"/&","value":"1"},"#, tail: #"{"key":"/z","value":"1"}]"#),
    Layout(file: "f.json", head: "{", entry: #""k&":"\#(long)","#, tail: #""z":"1"}"#, count: 15_000),
    Layout(file: "f.yaml", entry: "k&: 1 # note"),
    Layout(file: "f.yaml", entry: "k&: \(long)", count: 15_000),
    Layout(file: "f.properties", entry: "k&=1"),
    Layout(file: "f.csv", head: "key,value", entry: "k&,1"),
    Layout(file: "f.ndjson", entry: #"{"key":"/&","value":"1"}"#),
  ]

  @Test(
    "A file is read or refused, from far above the memory limit down to just below it", .limitsMemory, .mergeTier,
    arguments: Program.isOptimised ? layouts : [layouts[0]])
  func nearTheLimit(layout: Layout) async throws {
    let output = try await runInShell(
      """
      for ((count = \(layout.count); count > 0; count = count * \(Program.isOptimised ? 80 : 30) / 100)); do
        { echo '\(layout.head)'; seq $count | sed 's|.*|\(layout.entry)|'; echo '\(layout.tail)'; } > \(layout.file)
        (ulimit -d 300000; etch --nodes 1 diff --with \(layout.file) --into /app --prune --keys-only >/dev/null 2>errors)
        status=$?
        grep -q 'too large to read into memory' errors || break
        echo refused
      done
      echo "status $status"; grep -v -e warning: -e note: errors | head -n 3
      """)
    #expect(output.text.hasSuffix("refused\nstatus 0\n"), "\(output)")
  }

  @Test("An endless script whose writes are held back is stopped", .limitsMemory, arguments: ["--atomic", "--dry-run"])
  func endlessWrites(flag: String) async throws {
    let output = try await runInShell(
      """
      yes 'put /a $v' | (ulimit -d 600000; etch --nodes 1 -v v="$(printf %0100000d 0)" \(flag) >/dev/null)
      """)
    #expect(
      output.status == 1 && output.text.contains(/do not fit into one transaction|too large to hold/), "\(output)")
  }
}
