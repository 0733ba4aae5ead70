import GoText

/// A confirmation prompt, with the facts that the user needs to answer it.
package struct Question: Sendable {
  /// The default message after the user declines.
  package static let declined = "nothing was written"

  package var text: String
  /// Printed before the question, with control characters already escaped.
  package var facts: [String]
  /// Prints the full list that ``facts`` summarizes, when the user answers `l`. Nil if the facts are complete.
  package var listAll: (@Sendable (_ show: (String) -> Void) async throws -> Void)?
  /// True if pressing Enter means yes. Use this only if confirming writes nothing.
  package var isYesByDefault = false

  package init(_ text: String, facts: [String] = []) {
    self.text = text
    self.facts = facts
  }

  /// Set while a full-screen view runs a command, so that the view asks the question instead of the prompt.
  @TaskLocal package static var askInView: Asker?

  /// Wraps the closure in a class, because optimised Swift 6.3 code crashes if a task-local is an async function.
  package final class Asker: Sendable {
    let ask: @Sendable (Question) async -> Bool

    package init(_ ask: @escaping @Sendable (Question) async -> Bool) { self.ask = ask }
  }

  var choices: String { "[\(isYesByDefault ? "Y/n" : "y/N")\(listAll == nil ? "" : "/l")]" }
}

/// An answer to a yes-or-no question.
package enum Answer: String {
  case y, yes, n, no

  package init?(_ line: String) { self.init(rawValue: line.trimmingWhitespace().lowercased()) }

  package var isYes: Bool { self == .y || self == .yes }
}
