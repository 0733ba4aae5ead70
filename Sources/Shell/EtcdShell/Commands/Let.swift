import Essentials
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  static let `let` = Command(
    "let", group: .session, summary: "Stores the result of a command in a variable",
    parameters: [
      Parameter("name", .text, optional: true), Parameter("=", .choice(["="]), optional: true),
      Parameter("command", .command, optional: true, repeated: true),
    ],
    details: """
      Use the variable in later commands as $NAME. What is stored depends on the command: the value for `get`, the lease
      ID for `lease grant`, the new revision for `put`, and the output for any other command. A second variable,
      $NAME_revision, holds the modification revision of the key that was read, or the revision of the write.

        let id = lease grant 60
        put /app/leader me --lease $id

        let old = get /app/port
        put /app/port 8081 --if-rev $old_revision

      `NAME=$(COMMAND)` does the same, and `NAME=TEXT` stores a text.

      `let NAME` prints one variable, and `let` alone lists all variables. See `help language` for more.
      """,
    examples: ["let port = echo 8080", "put /app/port $port", "let id = lease grant 60", "let"], place: .session,
    syntax: .assignment
  ) { invocation in
    let session = invocation.session
    let words = invocation.words
    func fields(_ name: String, _ value: [UInt8]) -> Record { ["variable": .text(name), "value": .key(Data(value))] }
    guard let name = words.first else {
      invocation.willPrint(variables: Array(session.variables.traced.values))  // Tracks secrets in redirected output.
      for (name, value) in session.variables.values.sorted(by: { $0.key < $1.key }) {
        invocation.reportRow(fields(name, value)) { invocation.console.writeLine("\(name) = \(Quoting.shown(value))") }
      }
      return
    }
    guard invocation.inner != nil else {
      guard let value = session.variables.values[name.text] else {
        throw ShellError(
          "there is no variable \(name.shown)", remedy: "define it with NAME=VALUE", at: name)
      }
      if let traced = session.variables.traced[name.text] { invocation.willPrint(variables: [traced]) }
      return invocation.report(fields(name.text, value)) { invocation.console.write(value + [UInt8(ascii: "\n")]) }
    }
    try await invocation.storeInner(as: name.text)
  }
}
