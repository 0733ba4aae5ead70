import ManualPages

/// A page of the manual that `help` prints, written in Markdown in `Sources/etch/etch.docc`.
struct ManualPage: Sendable {
  /// The word to type after `help`, which is also the name of the file.
  let name: String
  let markdown: String

  /// The sentence below the title, without its full stop.
  var summary: String { String(markdown.split(separator: "\n", maxSplits: 2)[1].dropLast()) }

  /// The title and the headings of the sections.
  var headings: [String] {
    MarkdownBlock.blocks(in: markdown).compactMap { if case .heading(_, let text) = $0 { text } else { nil } }
  }

  /// In the manual's order.
  static let all: [ManualPage] = {
    var pages: [ManualPage] = []
    var file = manualPageFiles()!
    while let name = file.pointee.name {
      pages.append(ManualPage(name: String(cString: name), markdown: String(cString: file.pointee.markdown)))
      file += 1
    }
    return pages
  }()

  static func named(_ name: String) -> ManualPage? { all.first { $0.name == name.lowercased() } }
}
