import Essentials
import ShellCore
import ShellOutput

extension Command {
  static let echo = Command(
    "echo", group: .session, summary: "Prints its words",
    parameters: [Parameter("word", .text, optional: true, repeated: true)], examples: ["echo done"], syntax: .literal
  ) { invocation in
    let line = Array(invocation.words.map(\.bytes).joined(separator: [UInt8(ascii: " ")])) + [10]
    // Without frames, a program that drives a script finds the end of an answer by a line that it has echoed.
    let session = invocation.session
    let isMark = session.mode == .script && !session.settings.showsFrames && !invocation.isGiven(GlobalFlags.format)
    if invocation.printsFields, !isMark { return invocation.report(["text": .key(Data(line.dropLast()))]) {} }
    // A script may colour its own text. A variable may hold a server's.
    let isForeign =
      invocation.console.isTerminal
      && session.variables.values.values.contains { $0.escapingControls != $0 && line.contains($0) }
    if isForeign { invocation.console.write(line) } else { invocation.console.writeRaw(line) }
  }
}
