import Essentials
import ShellCore
import ShellFlags
import ShellOutput
import ShellSyntax

extension Command {
  static let echo = Command(
    "echo", group: .session, summary: "Prints its arguments",
    parameters: [Parameter("word", .text, optional: true, repeated: true)],
    details:
      "With -n, no newline follows the text. Use `| PROGRAM`, `> FILE`, `>> FILE` or `>&2` to send it elsewhere.",
    examples: ["echo done"], syntax: .literal
  ) { invocation in
    let words = invocation.words.drop { $0.isEchoOption && $0.text == "-n" }
    let text = Array(words.map(\.bytes).joined(separator: [UInt8(ascii: " ")]))
    if invocation.printsFields, !invocation.isRedirected { return invocation.report(["text": .key(Data(text))]) {} }
    let line = words.count == invocation.words.count ? text + [UInt8(ascii: "\n")] : text
    // Pass a script's own escape sequences through, but escape those from variables, which may hold a server's data.
    let hasUntrustedControls =
      invocation.console.isTerminal
      && invocation.words.contains { word in
        word.valueParts.map { Array(word.bytes[$0]) }.contains { $0.escapingControls != $0 }
      }
    if hasUntrustedControls { invocation.console.write(line) } else { invocation.console.writeRaw(line) }
  }
}
