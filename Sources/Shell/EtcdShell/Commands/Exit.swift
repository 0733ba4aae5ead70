import ShellCore
import ShellLanguage

extension Command {
  static let exit = Command(
    "exit", aliases: ["quit"], group: .session, summary: "Ends the session",
    parameters: [Parameter("status", .integer, optional: true)], flags: [Confirmation.yes],
    details: """
      If the session uses an in-memory node that contains keys, the prompt asks for confirmation first, because the keys
      will be lost.
      """, examples: ["exit", "exit 3"],
    place: .session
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
