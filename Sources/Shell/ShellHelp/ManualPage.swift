import ManualPages

/// A page of the manual that `help` prints, written in Markdown in `Sources/etch/etch.docc`.
package struct ManualPage: Sendable {
  /// The word to type after `help`. For a whole page, it is also the name of the file.
  package let name: String
  let markdown: String

  /// A heading, and everything up to the next heading.
  struct Section {
    let heading: String
    /// The text of each paragraph, table and code block.
    var texts: [String] = []
  }

  /// The sentence below the title, without its full stop.
  package var summary: String { String(markdown.split(separator: "\n", maxSplits: 2)[1].dropLast()) }

  /// The first section is the page's title and introduction.
  var sections: [Section] {
    var sections: [Section] = []
    for block in MarkdownBlock.blocks(in: markdown) {
      if case .heading(_, let heading) = block {
        sections.append(Section(heading: heading))
      } else if let last = sections.indices.last {
        sections[last].texts.append(block.text)
      }
    }
    return sections
  }

  /// All pages, in the manual's order.
  static let all: [ManualPage] = {
    var pages: [ManualPage] = []
    var file = manualPageFiles()!  // A C array that ends with a null name.
    while let name = file.pointee.name {
      pages.append(ManualPage(name: String(cString: name), markdown: String(cString: file.pointee.markdown)))
      file += 1
    }
    return pages
  }()

  /// All pages, each followed by its ``subtopic``.
  package static let topics = all.flatMap { page in [page, page.subtopic].compactMap(\.self) }

  private static let subtopicNamesByPage = ["connecting": "contexts", "serving": "metrics"]

  /// The section of this page that `help` also offers under its own name, as in `help contexts`.
  var subtopic: ManualPage? {
    guard let topic = Self.subtopicNamesByPage[name], let section = section(matching: SearchText(topic)) else {
      return nil
    }
    return ManualPage(name: topic, markdown: section.markdown)
  }

  /// The page that took over each page of an earlier release, so that the old name still works in `help`.
  private static let pageNamesByFormerName = ["unattended": "scripts"]

  static func named(_ name: String) -> ManualPage? {
    let currentName = pageNamesByFormerName[name.lowercased()] ?? name.lowercased()
    return topics.first { $0.name == currentName }
  }

  /// The page that the arguments of `help` name (`getting started`), or one section of it (`scripts variables`).
  static func selected(by words: [String]) -> ManualPage? {
    if let page = named(words.joined(separator: "-")) { return page }
    return words.first.flatMap(named)?.section(matching: SearchText(words.dropFirst().joined(separator: " ")))
  }

  /// The section with this heading, or nil if several have it. The glossary's definition of the term doesn't count.
  static func section(titled title: String) -> ManualPage? {
    let query = SearchText(title)
    let isDefined = GlossaryEntry.defining(query) != nil
    let matches = HelpDocument.manual.filter { document in
      guard let heading = document.heading else { return false }
      if isDefined, document.name == GlossaryEntry.pageName { return false }
      if query.stems.count > 1 { return document.title.stems == query.stems }
      // A single word must match exactly, not by its stem: `logs` is not a request for "Logging".
      return heading.lowercased() == title.lowercased()
    }
    return matches.count == 1 ? named(matches[0].name)?.section(matching: query) : nil
  }

  /// The first section that has this name between backticks.
  static func section(mentioning name: String) -> ManualPage? {
    for page in all {
      guard let section = page.sections.first(where: { $0.texts.contains { $0.contains("`\(name)`") } }) else {
        continue
      }
      return page.section(matching: SearchText(section.heading)) ?? page
    }
    return nil
  }

  /// The section with the shortest heading that has all words of the query, including its subsections.
  func section(matching query: SearchText) -> ManualPage? {
    let lines = markdown.split(separator: "\n", omittingEmptySubsequences: false)
    let headings = lines.indices.filter { lines[$0].hasPrefix("##") }
    func level(_ index: Int) -> Int { lines[index].prefix { $0 == "#" }.count }
    let matches = headings.filter { query.stems.allSatisfy(SearchText(lines[$0]).contains) }
    guard !query.stems.isEmpty, let start = matches.min(by: { lines[$0].count < lines[$1].count }) else { return nil }
    let end = headings.first { $0 > start && level($0) <= level(start) } ?? lines.endIndex
    return ManualPage(name: name, markdown: lines[start..<end].joined(separator: "\n"))
  }
}
