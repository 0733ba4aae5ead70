import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage

@Suite("help finds commands and pages by what they are for")
struct HelpSearchTests {
  @Test(
    arguments: [
      ("backup", "snapshot save"), ("disk full", "fix nospace"), ("count", "du"), ("rename", "mv"),
      ("HEALTH", "status"), ("permission", "role grant-permission"), ("delete", "del"), ("quoting", "scripts"),
      ("quotes", "scripts"), ("variables", "let"), ("pipes", "scripts"), ("how many keys", "du"),
      ("delete many keys", "del"),
      ("switch cluster", "use"), ("expire", "put"), ("tls", "serving"), ("what changed yesterday", "log"),
    ])
  func finds(text: String, answer: String) throws {
    let words = text.split(separator: " ").map { Word(String($0)) }
    let found = HelpSearch(table: .standard).answers(for: words)
    #expect(found.first?.name == answer, "\(found.map(\.name))")
    #expect(try HelpPage(table: .standard).text(for: words).contains("these may help:\n"))
  }

  @Test("Every topic names commands that exist, and none is in the table for nothing")
  func topics() {
    for topic in HelpTopics.all {
      for name in topic.commands { #expect(CommandTable.standard[name] != nil, "\(name)") }
      for word in TestTier.sample(topic.words.split(separator: " "), every: 8) {
        // These are answers to a command that doesn't exist, such as \q.
        if word.count < 3 { continue }
        let found = HelpSearch(table: .standard).answers(for: [Word(String(word))]).map(\.name)
        #expect(!Set(found).isDisjoint(with: topic.commands), "\(word): \(found)")
      }
    }
  }

  @Test("A word that no command has is unknown")
  func unknown() {
    let error = #expect(throws: ShellError.self) { try HelpPage(table: .standard).text(for: [Word("xylophone")]) }
    #expect(error?.message == "unknown command \"xylophone\"")
  }
}
