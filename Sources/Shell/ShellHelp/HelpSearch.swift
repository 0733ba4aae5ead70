import Platform
import ShellCore
import Vocabulary

/// Finds commands and manual pages by subject: `help backup`, `help disk full`, `help certificate expiry`.
///
/// Ranks every command and every section of the manual by the words of the query. Rare words count more than common
/// ones, and headings more than body text. ``HelpTopics`` and the glossary also "recommend" commands and pages for
/// certain words, which finds them even if their texts don't use those words.
struct HelpSearch {
  struct Answer {
    /// The argument of `help` that shows the command or the page.
    let name: String
    let summary: String
    /// Set if the answer is a section of a page.
    let heading: String?
    let matchesAllWords: Bool
    fileprivate let score: Double

    /// True if the section's heading has every word of the query. A mere mention in its text says little.
    func hasHeading(about query: SearchText) -> Bool {
      guard let heading else { return false }
      return query.share(foundIn: SearchText(heading)) == 1
    }

    /// The manual section, if its heading matches the query. Numbered steps are excluded, as they need their context.
    func section(about query: SearchText) -> ManualPage? {
      guard hasHeading(about: query), let heading, heading.first?.isNumber == false else { return nil }
      return ManualPage.named(name)?.section(matching: SearchText(heading))
    }
  }

  /// A word of the query.
  private struct Term {
    let stem: String
    /// The inverse document frequency.
    let rarity: Double
    /// The relevance of each command and page that ``HelpTopics`` or the glossary recommends for the word, by name.
    let recommendations: [String: Double]
  }

  private static let answerLimit = 8
  /// The rest of a longer query is ignored, which bounds the time that a search takes.
  private static let queryLengthLimit = 200
  /// Answers that score less than this share of the best one are omitted.
  private static let cutoff = 0.15
  /// The relevance of a topic's first recommendation, which is more than any heading gets.
  private static let topicRelevance = 4.0
  /// The relevance of the first reference of a glossary entry that defines the entire query.
  private static let definitionRelevance = 6.0
  /// The relevance of each further recommendation, relative to the previous one.
  private static let decay = 0.85
  /// The weight of a document's own text beside a recommendation: enough to choose among the sections of a page.
  private static let tieBreakWeight = 0.1
  /// Caps the rarity of a word with recommendations, which may be rare only because the texts use a synonym.
  private static let maximumSynonymRarity = 3.0
  /// Boosts a document in which the words of the query occur next to each other.
  private static let phraseFactor = 1.3
  /// Demotes pages and commands that mention many subjects without being the place to learn about them.
  private static let secondaryFactor = 0.6
  private static let secondaryPages: Set = [
    "changes", "benchmarks", "results", GlossaryEntry.pageName, KnownError.pageName, FindingEntry.pageName,
  ]

  /// "keys" and "many" are too vague to search for, so they are dropped, in that order, while other words remain.
  private static let vagueWords = SearchText("keys many")
  private static let topics = (HelpTopics.all + HelpTopics.searchOnly).map { (SearchText($0.words), $0.names) }

  private let table: CommandTable
  private let documents: [HelpDocument]

  init(table: CommandTable) {
    self.table = table
    documents = table.commands.map { HelpDocument($0) } + (table.program == .etch ? HelpDocument.manual : [])
  }

  /// The best answer comes first. A page is listed once, with its best section.
  func answers(for text: String) -> [Answer] {
    let query = SearchText(text.prefix(Self.queryLengthLimit))
    var stems = query.stems
    for vague in Self.vagueWords.stems where stems.contains(where: { $0 != vague }) {
      stems.removeAll { $0 == vague }
    }
    let terms = stems.map { term($0, in: query) }
    let ranked = documents.compactMap { answer(from: $0, terms, query) }.sorted { $0.score > $1.score }
    guard let best = ranked.first else { return [] }
    // Leave out the glossary if it defines the query, because the caller prints that definition itself.
    var listed: Set<String> = GlossaryEntry.defining(query) == nil ? [] : [GlossaryEntry.pageName]
    var answers: [Answer] = []
    for answer in ranked where answer.score >= best.score * Self.cutoff {
      if listed.insert(answer.name).inserted { answers.append(answer) }
    }
    return Array(answers.prefix(Self.answerLimit))
  }

  private func term(_ queryStem: String, in query: SearchText) -> Term {
    var recommendations: [String: Double] = [:]
    func recommend(_ names: [String], startingAt first: Double) {
      var relevance = first
      for name in names {
        recommendations[name] = max(relevance, recommendations[name] ?? 0)
        relevance *= Self.decay
      }
    }
    // If the glossary defines the phrase, ignore the topics of its words: `certificate expiry` is not about leases.
    let isKnownPhrase = query.stems.count != 1 && GlossaryEntry.defining(query) != nil
    if !isKnownPhrase {
      for (words, names) in Self.topics where words.contains(queryStem) {
        recommend(names, startingAt: Self.topicRelevance)
      }
    }
    // A glossary term counts if the query has all of its words, and is weighted by how much of the query it covers.
    for entry in GlossaryEntry.all {
      for name in entry.names where name.contains(queryStem) && name.share(foundIn: query) == 1 {
        recommend(entry.references, startingAt: Self.definitionRelevance * query.share(foundIn: name))
      }
    }
    let stem = recommendations.isEmpty ? completed(queryStem) : queryStem
    let frequency = Double(documents.count { $0.contains(stem) })
    var rarity = log(1 + Double(documents.count) / (1 + frequency))
    if !recommendations.isEmpty { rarity = min(rarity, Self.maximumSynonymRarity) }
    return Term(stem: stem, rarity: rarity, recommendations: recommendations)
  }

  /// Treats a word that occurs nowhere as the beginning of a longer one: `help kubern`.
  private func completed(_ stem: String) -> String {
    if documents.contains(where: { $0.contains(stem) }) { return stem }
    return documents.lazy.flatMap(\.body.stems).first { $0.hasPrefix(stem) } ?? stem
  }

  private func answer(from document: HelpDocument, _ terms: [Term], _ query: SearchText) -> Answer? {
    let isSecondary = Self.secondaryPages.contains(document.name) || table[document.name]?.group == .v2
    var score = 0.0
    var matchCount = 0
    for term in terms {
      let textRelevance = document.relevance(of: term.stem, in: query) * (isSecondary ? Self.secondaryFactor : 1)
      let relevance = max(textRelevance, term.recommendations[document.name] ?? 0) + textRelevance * Self.tieBreakWeight
      if relevance > 0 { matchCount += 1 }
      score += term.rarity * relevance
    }
    guard matchCount > 0 else { return nil }
    score *= Double(matchCount) / Double(terms.count)
    let matchesAllWords = matchCount == terms.count
    if matchesAllWords, terms.count > 1, document.body.stems.contains(query.stems) { score *= Self.phraseFactor }
    return Answer(
      name: document.name, summary: document.summary, heading: document.heading, matchesAllWords: matchesAllWords,
      score: score)
  }
}
