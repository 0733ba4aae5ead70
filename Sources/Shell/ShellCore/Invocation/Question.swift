import GoText

/// A confirmation prompt, with the facts that the user needs to answer it.
package struct Question: Sendable {
  /// The default message after the user declines.
  package static let declined = "nothing was written"

  package var text: String
  /// Printed before the question, with control characters already escaped.
  package var facts: [String]
  /// Gives every line of which the facts are a summary; nil if they leave nothing out.
  package var listAll: (@Sendable (_ show: (String) -> Void) async throws -> Void)?
  /// True if Enter alone means yes, for a question whose yes writes nothing.
  package var isYesByDefault = false

  package init(_ text: String, facts: [String] = []) {
    self.text = text
    self.facts = facts
  }

  /// Asks in the place of the prompt, for the commands that a full-screen view runs. A keystroke is easily made
  /// by accident, so even a single-key write needs confirmation there.
  @TaskLocal package static var askInView: Asker?

  /// A class, because optimised code of Swift 6.3 crashes when it binds a task-local value that is an async function.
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
