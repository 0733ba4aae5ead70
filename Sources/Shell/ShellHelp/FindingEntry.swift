/// A finding of `status` and `health`, as the manual explains it in a row like this:
///
///     | `slow-disk` | Most fsyncs take over 100 ms. | Move the data to a dedicated disk. |
struct FindingEntry: Sendable {
  static let pageName = "findings"

  let code: String
  let meaning: String
  let remedy: String

  static let all: [FindingEntry] = {
    guard let page = ManualPage.named(pageName) else { return [] }
    var entries: [FindingEntry] = []
    for case .table(let rows) in MarkdownBlock.blocks(in: page.markdown) {
      entries += rows.dropFirst().map { cells in
        FindingEntry(
          code: cells[0].replacing("`", with: ""), meaning: page.plain(cells[1]), remedy: page.plain(cells[2]))
      }
    }
    return entries
  }()

  static func named(_ code: String) -> FindingEntry? { all.first { $0.code == code.lowercased() } }

  func text(in layout: HelpLayout) -> String {
    "\(code) - a finding of `status` and `health`\n" + layout.list([("Meaning", meaning), ("What to do", remedy)])
  }
}
