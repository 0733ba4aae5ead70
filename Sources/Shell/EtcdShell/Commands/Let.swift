import Essentials
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  static let `let` = Command(
    "let", group: .session, summary: "Keeps the result of a command for later lines, as a variable",
    parameters: [
      Parameter("name", .text, optional: true), Parameter("=", .choice(["="]), optional: true),
      Parameter("command", .command, optional: true, repeated: true),
    ],
    details: """
      $NAME then stands for the value that get has read, the ID of the lease that lease grant has made, or the revision
      that put has written; after any other command, for its output. $NAME_revision is the revision at which the key was
      last changed, or that of the write.

        let id = lease grant 60
        put /app/leader me --lease $id

        let day = !date +%F
        put /app/deployed $day

        let old = get /app/port
        put /app/port 8081 --if-rev $old_revision

      Without a command, prints the variable; without a name, lists all. `help scripts` tells more.
      """,
    examples: ["let port = echo 8080", "put /app/port $port", "let id = lease grant 60", "let"], place: .session,
    syntax: .assignment
  ) { invocation in
    let session = invocation.session
    let words = invocation.words
    func record(_ name: String, _ value: [UInt8]) -> Record { ["variable": .text(name), "value": .key(Data(value))] }
    guard let name = words.first else {
      for (name, value) in session.variables.values.sorted(by: { $0.key < $1.key }) {
        invocation.showLine("\(name) = \(Quoting.shown(value))", as: record(name, value))
      }
      return
    }
    guard words.count > 1 || name.bytes.contains(UInt8(ascii: "=")) else {
      guard let value = session.variables.values[name.text] else {
        throw ShellError(
          "there is no variable \(name.shown)", remedy: "let \(name.shown) = COMMAND makes one", at: name)
      }
      if invocation.format == .ndjson { return invocation.show(record(name.text, value)) }
      return invocation.console.write(value + [UInt8(ascii: "\n")])
    }
    try await session.keepResult(of: Statement(words: words))
  }
}
