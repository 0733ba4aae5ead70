import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("A command does all that was asked, or fails", .timeLimit(.minutes(10)))
struct RefusalTests {
  private static let setup = """
    e() { etch --data-dir d "$@"; }
    try() { e "$@" 2>&1; echo "status $?"; }
    e -c true > /dev/null 2>&1

    """

  @Test("bash prints what each story says", arguments: Story.all(in: "Launch/RefusalStories.txt"))
  func story(story: Story) async throws {
    let output = try await runInShell(Self.setup + story.input.map { $0.dropFirst(2) + "\n" }.joined())
    try story.expect(story.input + output.text.lines().filter { !$0.isEmpty })
  }
}
