import ShellLanguage
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import Vocabulary

@Suite struct CommandSpellingTests {
  @Test func everyTemplateNamesACommand() {
    for case .command(let template, _) in CommandSpelling.all.map(\.meaning) {
      let words = template.split(separator: " ").map { Word(String($0)) }
      #expect((try? CommandTable.standard.head(of: words[...])) != nil, "\(template)")
    }
  }
}
