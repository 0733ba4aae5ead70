import ShellCore
import ShellLanguage

extension Command {
  static let exit = Command(
    "exit", aliases: ["quit"], group: .session, summary: "Ends the session",
    parameters: [Parameter("status", .integer, optional: true)], examples: ["exit", "exit 3"], place: .session
  ) { invocation in
    guard let word = invocation.words.first else { throw ExitRequest() }
    guard let status = Int32(word.text), (0...255).contains(status) else {
      throw ShellError("bad status \"\(word.shown)\": expected a number from 0 to 255", at: word)
    }
    throw ExitRequest(status: status)
  }
}
