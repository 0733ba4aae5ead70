import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5)))
struct DescriptorLimitTests {
  @Test("A client without enough file descriptors says so", arguments: 7...11)
  func tooFew(limit: Int) async throws {
    let output = try await runInShell("ulimit -n \(limit); exec etch --endpoints unix://none.sock -c 'get a'")
    #expect(output.text.contains("too many open files") && output.text.contains("ulimit -n"), "\(output)")
  }

  @Test("A pipe works or says why not, however few descriptors there are")
  func pipe() async throws {
    var failureCount = 0
    for limit in 8...20 {
      let output = try await runInShell("ulimit -n \(limit); exec etch --nodes 1 -c 'put a value' -c 'get a | cat'")
      if output.status != 0 { failureCount += 1 }
      let expected = output.status == 0 ? "value" : "too many open files"
      #expect(output.status < 128 && output.text.lowercased().contains(expected), "\(limit): \(output)")
    }
    #expect(failureCount > 0)
  }

  @Test("The prompt and its keys survive when background jobs have taken all descriptors")
  func prompt() throws {
    let limit = 40
    let terminal = try PseudoTerminal.run(
      "sh", arguments: ["-c", #"ulimit -n \#(limit); exec "$0" --nodes 1"#, Program.etch], environment: ["PAGER": "cat"]
    )
    try terminal.wait(for: "etch:")
    try terminal.run("put a precious")
    for _ in 0..<limit { try terminal.run("watch b > /dev/null &") }
    for line in ["get a | cat", "get a > /dev/null", "browse", "top", "make-mirror -y unix://none.sock"] {
      #expect(try terminal.run(line).lowercased().contains("too many open files"), "\(line)")
    }
    #expect(try terminal.run("help watch").contains("--prefix"), "the text is printed without the pager")
    #expect(try terminal.run("get a").contains("precious"))
  }
}
