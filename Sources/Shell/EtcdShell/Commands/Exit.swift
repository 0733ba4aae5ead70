import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  static let exit = Command(
    "exit", aliases: ["quit"], group: .session, summary: "Ends the session",
    parameters: [Parameter("status", .integer, optional: true)], flags: [Confirmation.yes],
    details: """
      The keys of an in-memory node are lost when you exit. In an interactive session, etch asks for confirmation if
      the node contains any keys.
      """, examples: ["exit", "exit 3"], place: .session
  ) { invocation in
    let status = try invocation.words.first.map { word in
      guard let status = Int32(word.text), (0...255).contains(status) else {
        throw ShellError("bad status \"\(word.shown)\": expected a number from 0 to 255", at: word)
      }
      return status
    }
    try await invocation.confirmLeaving()
    throw ExitRequest(status: status)
  }
}
