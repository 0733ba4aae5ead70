import Essentials
import ShellCore
import ShellFlags
import ShellOutput

extension Command {
  static let echo = Command(
    "echo", group: .session, summary: "Prints its arguments",
    parameters: [Parameter("word", .text, optional: true, repeated: true)], examples: ["echo done"], syntax: .literal
  ) { invocation in
    let line = Array(invocation.words.map(\.bytes).joined(separator: [UInt8(ascii: " ")])) + [UInt8(ascii: "\n")]
    // Without frames, a program that drives a script finds the end of an answer by a line that it has echoed.
    let session = invocation.session
    let isEndMarker =
      session.mode == .script && !session.settings.showsFrames && !invocation.isGiven(GlobalFlags.format)
    if invocation.printsFields, !isEndMarker { return invocation.report(["text": .key(Data(line.dropLast()))]) {} }
    // A script may colour its own text. Control characters in a variable may come from a server.
    let hasUntrustedControls =
      invocation.console.isTerminal
      && session.variables.values.values.contains { $0.escapingControls != $0 && line.contains($0) }
    if hasUntrustedControls { invocation.console.write(line) } else { invocation.console.writeRaw(line) }
  }
}
