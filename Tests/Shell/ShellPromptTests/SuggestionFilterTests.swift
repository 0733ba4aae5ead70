import ShellLanguage
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellPrompt

@Suite("Suggestions from the history")
struct SuggestionFilterTests {
  private func allows(_ line: String) -> Bool {
    var translator = Translator(table: .standard)
    translator.settings.aliases["wipe"] = ["del", "-r", "-y"].map { Word($0) }
    return SuggestionFilter().allows(line, translator)
  }

  @Test(
    "No spelling of --yes is suggested",
    arguments: [
      "member replace node-b -y", "member remove a --yes", "del -r /a --yes=true", "del -ry /a", "del -yr /a",
      "-y del -r /a", "rm -rfy /a", "del -r /a --ye", "time del -r /a -y", "let n = del -r /a -y", "wipe /a",
      "cd /a && del -r . -y", "put /a 1\ndel -r /a -y", "etch del -r /a -y", "del -r $unset -y", "del -r /a -y | wc",
    ])
  func withYes(line: String) { #expect(!allows(line)) }

  @Test(
    "Other uses of -y are suggested",
    arguments: [
      "del -r /a", "del -r /a --yes=false", "put /a -- -y", "!apt-get install -y jq", "get /a | sort -y", "echo -y",
      "get /yes", "get $unset -wyaml", "get /a -w yaml",
    ])
  func withoutYes(line: String) { #expect(allows(line)) }
}
