import Essentials
import EtcdAPI
import ShellLanguage
import ShellOutput

// Commands call these methods unconditionally. The methods decide what to print, depending on who reads the output.
//
//     method    label on standard error    printed                 with --warnings-as-errors
//     warn      warning:                   always                  an error
//     note      note:                      always                  no error
//     inform    none                       always                  no error
//     hint      none                       only for a person       no error
//     teach     none                       once for a person       no error
extension Invocation {
  /// Prints a message on standard error, followed by commands for pasting.
  package func inform(_ text: String, run commands: [SuggestedCommand] = []) {
    console.writeErrorLine(text)
    for command in commands { console.writeErrorLine("  " + session.formatted(command)) }
  }

  /// Prints a message only if a person reads the output, for example to explain an empty result.
  package func hint(_ text: String, run commands: [SuggestedCommand] = []) {
    if personReadsResults { inform(text, run: commands) }
  }

  /// Prints a hint that only teaches a command. After a typed line, it is dim, and appears once in a session.
  package func teach(_ commandName: String, saying text: String) {
    guard personTypesAndReads else { return hint(text) }
    guard session.recordLesson(about: commandName) else { return }
    console.writeError(terminalStyle.paint(console.fitted(text), TerminalStyle.dim) + "\n")
  }

  /// Runs `body` only if hints are shown, so that scripts don't pay for the requests behind a hint.
  package func ifHintsAreShown(_ body: () async throws -> Void) async rethrows {
    if personReadsResults { try await body() }
  }

  /// Tells a person at the terminal what the command is waiting for, even if its output is redirected.
  package func announceWait(_ title: String) {
    if personReadsMessages { inform("\(title); press Ctrl-C to stop") }
  }

  /// Prints the notice with which etcdctl points to etcdutl.
  package func informOfMoveToEtcdutl(_ text: String) {
    if audience == .etcdctl, conventions.program != .etcdutl { inform("\(text)\n") }
  }

  /// Prints a response, or for a person a sentence about it.
  package func show(_ output: CommandOutput, saying sentence: String) async throws {
    guard personReadsResults, format == .simple else { return try await show(output) }
    console.writeLine(sentence)
  }

  /// Prints stored bytes as they are for a program. For a person, they are escaped and painted in `style`.
  package func writeLine(_ bytes: Data, after sign: String, style: String?) {
    guard personReadsResults else { return console.writeLine(bytes, after: sign) }
    let line = sign + Quoting.pastable(bytes)
    console.writeRaw((style.map { terminalStyle.paint(line, $0) } ?? line) + "\n")
  }
}
