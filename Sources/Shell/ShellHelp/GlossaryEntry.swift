/// A term from the manual's glossary, which is written like this:
///
///     ## Write-ahead log (WAL)                      the term, with other names in parentheses
///
///     The file to which …                           the definition
///
///     See [Serving](serving.md) and `health`.       related pages and commands, the most useful first
struct GlossaryEntry: Sendable {
  static let pageName = "glossary"

  let title: String
  let names: [SearchText]
  let definition: String
  /// The names of the related commands and manual pages.
  let references: [String]

  static let all = (ManualPage.named(pageName)?.sections ?? []).dropFirst().compactMap(GlossaryEntry.init)

  static func defining(_ term: SearchText) -> GlossaryEntry? {
    all.first { entry in entry.names.contains { $0.stems == term.stems } }
  }

  private init?(_ section: ManualPage.Section) {
    guard section.texts.count == 2 else { return nil }
    title = section.heading
    names = title.split(whereSeparator: "(,)".contains).map { SearchText($0) }
    definition = section.texts[0]
    let reference = /`(?<command>[^`]+)`|\((?<page>[a-z-]+)\.md(?:#(?<subtopic>[a-z]+))?\)/
    references = section.texts[1].matches(of: reference).map { String($0.command ?? $0.subtopic ?? $0.page ?? "") }
  }
}
