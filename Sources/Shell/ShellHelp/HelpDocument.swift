import ShellCore

/// A unit that `help WORD` searches: a command, or one section of a manual page.
struct HelpDocument: Sendable {
  /// The argument of `help` that shows the command or the page.
  let name: String
  let summary: String
  /// Nil for a command, and for a page's introduction.
  let heading: String?
  /// The command's name, or the section's heading.
  let title: SearchText
  /// The command's summary and group, or the page's title.
  private let subtitle: SearchText
  let body: SearchText

  /// The length in words at which a body that mentions a word once gets half of ``Weight/body``.
  private static let typicalBodyLength = 100.0

  private enum Weight {
    static let title = 1.5
    /// Added in proportion to how much of the title the query covers.
    static let wholeTitle = 1.0
    static let subtitle = 1.0
    static let body = 1.0
  }

  /// All sections of the manual. They are indexed lazily by the first search, to keep startup fast.
  static let manual: [HelpDocument] = ManualPage.topics.flatMap { page in
    // A subtopic is indexed under its own name, so leave its sections out of the page that contains it.
    let subtopicHeadings = page.subtopic?.sections.map(\.heading) ?? []
    let sections = page.sections.filter { !subtopicHeadings.contains($0.heading) }
    return sections.enumerated().map { index, section in
      HelpDocument(
        name: page.name, summary: index == 0 ? page.summary : "Section \"\(section.heading)\"",
        heading: index == 0 ? nil : section.heading, title: SearchText(section.heading),
        subtitle: SearchText(index == 0 ? page.summary : page.name),
        body: SearchText(section.texts.joined(separator: " ")))
    }
  }

  func contains(_ stem: String) -> Bool { title.contains(stem) || subtitle.contains(stem) || body.contains(stem) }

  /// How much the document is about one word of the query: 0 if the word doesn't occur, and always less than 3.5.
  func relevance(of stem: String, in query: SearchText) -> Double {
    // As in BM25, each repetition adds less, and a long text needs more of them.
    let count = Double(body.count(of: stem))
    let relativeLength = Double(body.stems.count) / Self.typicalBodyLength
    let bodyScore = Weight.body * count / (count + (1 + relativeLength) / 2)
    if title.contains(stem) { return bodyScore + Weight.title + Weight.wholeTitle * title.share(foundIn: query) }
    if subtitle.contains(stem) { return bodyScore + Weight.subtitle }
    return bodyScore
  }
}

extension HelpDocument {
  init(_ command: Command) {
    let flags = command.flags.map { "\($0.name) \($0.summary)" }
    // Index the member commands under "node" too, because many people search for that word.
    let synonym = command.name.hasPrefix("member ") ? "node" : ""
    self.init(
      name: command.name, summary: command.summary, heading: nil, title: SearchText(command.name),
      subtitle: SearchText("\(command.summary) \(command.group.rawValue) \(synonym)"),
      body: SearchText(([command.details] + command.aliases + flags).joined(separator: " ")))
  }
}
