import ShellFlags
import ShellLanguage

extension Session {
  /// Discards the password that follows a script's line which was not run. It would otherwise be taken for a command,
  /// and be printed in an error.
  ///
  /// - Parameter lastInputLine: the input's `lineNumber` before the command, which tells whether that has read anything.
  package func skipPassword(after line: Line, lastInputLine: Int) async {
    guard line.takesPasswordLine, input.lineNumber == lastInputLine, let data = try? await input.data(),
      let name = data.scriptName, !data.isTyped, (try? await data.nextLine(prompt: "")) != nil
    else { return }
    console.writeErrorLine("\(name):\(data.lineNumber): skipped the password for the previous line")
  }
}

extension Line {
  /// True for `user add NAME` and `user passwd NAME` without a password in the name, even if the line is invalid.
  var setsPassword: Bool {
    guard let index = words.firstIndex(where: { $0.isKeyword("user") }) else { return false }
    let rest = words[(index + 1)...].map(\.text)
    return ["add", "passwd"].contains(rest.first) && !rest.contains { $0.contains(":") || $0.contains("-password") }
  }

  /// True for `user add NAME --interactive=false`, and for any invalid line with that flag.
  fileprivate var takesPasswordLine: Bool {
    guard let parsed = (try? command.get())?.layers.last else {
      return words.contains { $0.text == "--interactive=false" }
    }
    let hasPassword =
      parsed.words.contains { $0.bytes.contains(UInt8(ascii: ":")) }
      || parsed.command.flags.contains { $0.name.hasSuffix("-password") && parsed.flags.isGiven($0) }
    return parsed.command.group == .auth && parsed.mayReadNextLines && !hasPassword
      && !parsed.flags[Flag.bool("interactive", default: true, "")]
  }
}
