import TestSupport
import Testing

@Suite("unwatch", .timeLimit(.minutes(5)))
struct UnwatchTests {
  @Test("locks finds the locks in a directory, and unwatch ends the only job or all")
  func jobs() async throws {
    let script = """
      lock /locks/a &
      lock /other/b &
      locks /locks/ | grep -c held
      unwatch
      unwatch --all
      watch a &
      unwatch
      watches
      """
    let output = try await Program.run(Program.etch, ["--keep-going"], input: Array(script.utf8))
    #expect(output.text.hasSuffix("\n1\n"), "\(output)")
    #expect(output.errorText.contains("2 jobs are running: 1, 2"))
  }
}
