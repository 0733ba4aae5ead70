import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellHelp
@testable import ShellLanguage
@testable import Vocabulary

@Suite("help finds commands and pages by what they are for")
struct HelpSearchTests {
  private static let search = HelpSearch(table: .standard)

  private func help(_ query: String) throws -> String {
    try HelpPage(table: .standard).text(for: query.split(separator: " ").map { Word(String($0)) })
  }

  private func exists(_ name: String) -> Bool { CommandTable.standard[name] != nil || ManualPage.named(name) != nil }

  @Test(
    arguments: [
      ("backup", "snapshot save"), ("disk full", "fix nospace"), ("count", "du"), ("rename", "mv"),
      ("HEALTH", "status"), ("permission", "role grant-permission"), ("delete", "del"), ("quoting", "language"),
      ("command files", "scripts"), ("docker", "connecting"), ("quotes", "language"), ("variables", "let"),
      ("pipes", "scripts"), ("how many keys", "du"),
      ("delete many keys", "del"),
      ("switch cluster", "use"), ("expire", "put"), ("tls", "access"), ("what changed yesterday", "log"),
      ("troubleshooting", "incidents"), ("rbac", "access"), ("mtls", "access"), ("CA", "access"),
      ("failover", "connecting"), ("kubeadm", "connecting"), ("ssh", "connecting"), ("certificate expiry", "access"),
      ("data directory", "serving"),
      ("environment variable", "contexts"), ("tutorial", "getting-started"), ("kubern", "kubernetes"),
    ])
  func finds(text: String, answer: String) throws {
    let found = Self.search.answers(for: text).map(\.name)
    #expect(found.first == answer, "\(found)")
    #expect(try help(text).contains("pages:\n  help \(answer) "))
  }

  @Test("A word that no topic lists is found in the manual, and the answer names the section")
  func section() throws {
    let answer = try #require(Self.search.answers(for: "CoreDNS").first)
    #expect(answer.name == "recipes" && answer.summary.contains("CoreDNS"))
  }

  @Test(
    "A concept is defined above the answers",
    arguments: [
      ("revision", "Revision"), ("quorum", "Quorum"), ("learners", "Learner"), ("WAL", "Write-ahead log"),
      ("lease", "Lease"),
    ])
  func definition(query: String, title: String) throws { #expect(try help(query).hasPrefix(title)) }

  @Test("Every section of the glossary is an entry whose references exist")
  func glossary() throws {
    let page = try #require(ManualPage.named(GlossaryEntry.pageName))
    #expect(GlossaryEntry.all.count == page.sections.count - 1)
    for entry in GlossaryEntry.all {
      #expect(!entry.references.isEmpty, "\(entry.title)")
      for name in entry.references { #expect(exists(name)) }
      for name in entry.names { #expect(GlossaryEntry.defining(name)?.title == entry.title) }
    }
  }

  @Test("Every topic names commands or pages that exist, and its words find them")
  func topics() {
    for name in HelpTopics.all.flatMap({ $0.names }) { #expect(CommandTable.standard[name] != nil, "\(name)") }
    for topic in HelpTopics.all + HelpTopics.searchOnly {
      for name in topic.names { #expect(exists(name)) }
      for word in TestTier.sample(topic.words.split(separator: " "), every: 8) {
        let found = Self.search.answers(for: String(word)).map(\.name)
        #expect(!Set(found).isDisjoint(with: topic.names), "\(word): \(found)")
      }
    }
  }

  @Test("A word that no command has is unknown")
  func unknown() {
    let error = #expect(throws: ShellError.self) { try HelpPage(table: .standard).text(for: [Word("xylophone")]) }
    #expect(error?.message == "there is no help on \"xylophone\"")
  }
}
