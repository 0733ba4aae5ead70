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
  /// True if a password on the next line would be read as a command, as after `user add NAME` or `login NAME`, or an
  /// invalid form of them.
  package var mayPrecedePassword: Bool {
    guard case .success(let parsed) = command else {
      return words.contains { $0.bytes.elementsEqual("user".utf8) || $0.isKeyword("login") }
    }
    return parsed.mayPrecedePassword
  }

  /// True for `user add NAME --interactive=false`, and for any invalid line with that flag.
  fileprivate var takesPasswordLine: Bool {
    guard let parsed = (try? command.get())?.layers.last else {
      return words.contains { $0.text == "--interactive=false" }
    }
    return parsed.lacksPassword && !parsed.flags[Flag.bool("interactive", default: true, "")]
  }
}

extension CommandTable.Parsed {
  fileprivate var mayPrecedePassword: Bool {
    if command.syntax != .quotation, let inner { return (loop?.sample ?? inner).mayPrecedePassword }
    return lacksPassword || (command.name == "login" && !hasPasswordInWords)
  }

  /// True for a command that sets a password, if neither its line nor a file gives one.
  fileprivate var lacksPassword: Bool {
    guard command.group == .auth else { return false }
    let flagsForPassword = command.flags.filter { $0.name.hasSuffix("-password") }
    return !flagsForPassword.isEmpty && !flagsForPassword.contains(where: flags.isGiven)
      && !hasPasswordInWords && redirection?.input == nil
  }

  fileprivate var hasPasswordInWords: Bool { words.contains { $0.bytes.contains(UInt8(ascii: ":")) } }
}
