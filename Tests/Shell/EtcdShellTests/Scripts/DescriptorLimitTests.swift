import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5)))
struct DescriptorLimitTests {
  @Test("A client without enough file descriptors says so", arguments: 7...11)
  func tooFew(limit: Int) async throws {
    let output = try await runInShell("ulimit -n \(limit); exec etch --endpoints unix://none.sock -c 'get a'")
    #expect(output.text.contains("too many open files") && output.text.contains("ulimit -n"), "\(output)")
  }
}
