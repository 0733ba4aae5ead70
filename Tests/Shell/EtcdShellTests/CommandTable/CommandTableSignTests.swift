import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("Signs after every command", .timeLimit(.minutes(10)))
struct CommandTableSignTests {
  /// `echo` and `alias` keep a sign as text, `let` gives it to the command inside, and `exit` leaves first. For `lab
  /// partition`, a bare `|` separates the groups.
  @Test(
    "A pipe and a file get the command's output, and change no other key",
    arguments: TestTier.sample(
      Command.names { !["alias", "let", "exit", "lab partition", "test", "[", "true"].contains($0.name) }, every: 3))
  func output(name: String) async throws {
    let command = Command.named(name)
    func steps(_ end: String) async throws -> [Stage.Step] {
      try await Stage(for: command).runExamples(of: command) { line in
        line.contains("\n") || line.hasSuffix("&") || line.contains("--fails") ? nil : line + end
      }
    }
    let plain = try await steps("")
    for end in TestTier.sample([" | cat > out.txt", " > out.txt"], every: 2, for: name) {
      for (plain, signed) in zip(plain, try await steps(end)) {
        let comment: Comment = "\(signed.line)\n\(signed.outcome.errors)"
        #expect(signed.outcome.status == plain.outcome.status && signed.after == plain.after, comment)
        #expect(signed.outcome.output == "", comment)
        // The program of `lock` prints past a script's console, and the events of a timeline come when they come.
        if plain.outcome.status != 0 || name == "lock" || name == "lab timeline" { continue }
        // A pipe gets a single key's value bare, so that it can be stored again.
        let isBare = signed.line.contains("get /") && !signed.line.hasPrefix("txn")
        let expected =
          isBare ? plain.outcome.output.lines().filter { !$0.hasPrefix("/") }.joined() : plain.outcome.output
        #expect(signed.file.map(command.steady) == command.steady(expected), comment)
      }
    }
  }
}
