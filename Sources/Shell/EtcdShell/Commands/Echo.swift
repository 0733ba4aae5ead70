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
    if invocation.printsFields { return invocation.report(["text": .key(Data(line.dropLast()))]) {} }
    // Pass a script's own escape sequences through, but escape those from variables, which may hold a server's data.
    let hasUntrustedControls =
      invocation.console.isTerminal
      && invocation.words.contains { word in
        word.valueParts.map { Array(word.bytes[$0]) }.contains { $0.escapingControls != $0 }
      }
    if hasUntrustedControls { invocation.console.write(line) } else { invocation.console.writeRaw(line) }
  }
}
