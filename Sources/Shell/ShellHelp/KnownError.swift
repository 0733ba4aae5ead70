/// An error that the manual's page of error messages explains, in a section like this:
///
///     ## no leader                      a distinctive part of the error's text
///
///     The member is running, but …      the explanation, and optionally a code block with one related text per line
struct KnownError: Sendable {
  static let pageName = "error-messages"

  let heading: String
  private(set) var texts: [String]

  static let all: [KnownError] = {
    var errors: [KnownError] = []
    for block in MarkdownBlock.blocks(in: ManualPage.named(pageName)?.markdown ?? "") {
      switch block {
      case .heading(2, let heading): errors.append(KnownError(heading: heading, texts: [heading]))
      case .code(_, let lines) where !errors.isEmpty: errors[errors.count - 1].texts += lines
      default: break
      }
    }
    return errors
  }()

  /// Finds an error in pasted text, such as a line from a log. A client often reports a timeout together with its
  /// cause, so the page lists general errors last, and the first match wins.
  static func found(in pasted: String) -> KnownError? {
    let pasted = words(in: pasted)
    return all.first { error in error.texts.contains { pasted.contains(words(in: $0)) } }
  }

  var section: ManualPage? { ManualPage.selected(by: [Self.pageName, heading]) }

  private static func words(in text: String) -> [Substring] { text.lowercased().split { !$0.isLetter && !$0.isNumber } }
}
