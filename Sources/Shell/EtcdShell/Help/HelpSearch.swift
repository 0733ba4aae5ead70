import ShellCore
import ShellLanguage

/// Finds commands and manual pages by what they are for: `help backup`, `help disk full`, `help quoting`.
struct HelpSearch {
  /// A command or a page, by the name to type after `help`.
  struct Answer: Equatable {
    var name: String
    var summary: String
  }

  private static let answersMax = 12
  /// Words that say nothing about the subject.
  private static let fillers: Set<String> = [
    "key", "keys", "the", "how", "what", "can", "with", "from", "for", "all", "and", "does", "are", "show", "get",
    "use", "etcd",
    "etch",
  ]

  /// Parsed once, because every search reads them all.
  private static let headingsOfPages = ManualPage.all.map { ($0, $0.headings) }

  let table: CommandTable

  /// The best answers first: the commands that ``HelpTopics`` has for these words, those with all words in the name or the
  /// group, and pages with them in a heading. If there are few, the summaries and explanations count as well.
  func answers(for words: [Word]) -> [Answer] {
    let typed = words.flatMap { $0.text.lowercased().split { !$0.isLetter }.map(String.init) }.filter { $0.count > 2 }
    let telling = typed.filter { !Self.fillers.contains($0) }
    let sought = telling.isEmpty ? typed : telling
    if sought.isEmpty { return [] }

    var found: [Answer] = []
    func add(_ answers: [Answer]) { for answer in answers where !found.contains(answer) { found.append(answer) } }
    let topics = HelpTopics.all.map { topic in (topic, count: Self.matchCount(sought, in: topic.words)) }
    let most = topics.map(\.count).max() ?? 0
    if most > 0 {
      for (topic, count) in topics where count == most { add(topic.commands.compactMap { table[$0] }.map(Answer.init)) }
    }
    func matches(_ text: String) -> Bool { Self.matchCount(sought, in: text) == sought.count }
    let commands = table.commands
    add(commands.filter { matches("\($0.name) \($0.group.title)") }.map(Answer.init))
    if most == 0 { add(commands.filter { matches("\($0.name) \($0.summary)") }.map(Answer.init)) }
    for (page, headings) in table.program == .etch ? Self.headingsOfPages : [] {
      add(headings.filter(matches).prefix(1).map { Answer(name: page.name, summary: "manual page: \($0)") })
    }
    if found.count < 2 {
      add(commands.filter { matches("\($0.name) \($0.summary) \($0.details)") }.map(Answer.init))
    }
    if found.isEmpty, table.program == .etch {
      add(ManualPage.all.filter { matches($0.markdown) }.map { Answer(name: $0.name, summary: $0.summary) })
    }
    return Array(found.prefix(Self.answersMax))
  }

  /// The number of these words that the text has, perhaps with another ending.
  private static func matchCount(_ sought: [String], in text: String) -> Int {
    let words = text.lowercased().split { !$0.isLetter }
    return sought.count { typed in
      let stem = stem(typed)
      return words.contains { $0.hasPrefix(typed) || $0.hasPrefix(stem) && Self.stem(String($0)) == stem }
    }
  }

  /// The word without its ending: `quotes` and `quoting` -> `quot`.
  private static func stem(_ word: String) -> String {
    let ending = ["ings", "ing", "ies", "es", "ed", "s", "e", "y"].first {
      word.hasSuffix($0) && word.count - $0.count > 2
    }
    return String(word.dropLast(ending?.count ?? 0))
  }
}

extension HelpSearch.Answer {
  fileprivate init(_ command: Command) { self.init(name: command.name, summary: command.summary) }
}
