import DiskIO
import Platform
import ShellFlags
import ShellInput
import ShellLanguage
import SystemShell

// What a line for the system shell does with the session's variables.
extension SystemLine {
  /// The files that the line writes with `>` and, unless `onlyReplaced` is true, with `>>`. Devices are left out.
  func files(with variables: Variables, onlyReplaced: Bool = false) -> [String] {
    paths(with: variables, onlyReplaced: onlyReplaced).filter { !Self.isDevice($0) }
  }

  /// The targets of `>` and `>>`, including devices, with their variables expanded.
  func paths(with variables: Variables, onlyReplaced: Bool = false) -> [String] {
    outline.commands.flatMap { $0.targets(onlyReplaced: onlyReplaced) }.compactMap { $0.path(with: variables) }
  }

  /// The first argument or input of the line's programs that is the name of a regular file.
  func existingFile(with variables: Variables) -> String? {
    let words = outline.commands.flatMap { $0.call.dropFirst() + $0.redirections.map(\.target) }
    return words.compactMap { $0.path(with: variables) }.first { path in
      var status = stat()
      return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    }
  }

  /// The file of a line that is only `> FILE` or `>> FILE`; nil if the system shell might read its name differently.
  ///
  /// - Parameter isForBash: true for a line that was written for Bash, which matches the name against files and splits
  ///   its variables. In etch's own lines, it is one name.
  func plainFile(with variables: Variables, isForBash: Bool) -> String? {
    let generatedTokenCount = 4  // `command -p cat >`
    guard isFileRedirection, outline.isReliable, outline.tokens.count == generatedTokenCount + 1,
      let name = outline.tokens.last, name.kind == .word, !name.isComputed,
      name.variables.allSatisfy({ variables.values[$0.name] != nil })  // The shell itself sets others, such as PWD.
    else { return nil }
    let path = name.expanded(with: variables)
    var specialCharacters = "~"
    if isForBash { specialCharacters += name.variables.isEmpty ? "*?[{" : "*?[{ \t\n" }
    return path.contains(where: specialCharacters.utf8.contains) ? nil : String(validating: path, as: UTF8.self)
  }

  /// The error for an unset variable, which the system shell would take for an empty one, or for an unquoted item of
  /// `each`, which it would split and match against file names.
  func mistake(with variables: Variables, at word: Word?) -> ShellError? {
    // The variables that lead a program to an embedded node are known only when the line runs.
    if let name = unsetNames(variables).first(where: { !Session.mayGivePrograms($0) }) {
      return variables.error(forUnsetInProgram: name, at: word)
    }
    guard let name = outline.tokens.flatMap(\.unquotedNames).first(where: { variables.items[$0] != nil }) else {
      return nil
    }
    return .badArguments(
      "the system shell would split $\(name) at spaces, and expand its wildcards",
      remedy: "write \"$\(name)\" in double quotes", at: word)
  }

  /// The error for a command that is meant to act on the script, which the system shell can't reach.
  ///
  /// - Parameter isStrict: true in a block and after `echo`, where the text is unlikely to be a small script of its own.
  func mistake(
    reachingInto variables: Variables, _ table: CommandTable, isStrict: Bool, isPipedCondition: Bool, at word: Word?
  ) -> ShellError? {
    func refusal(_ subject: String, remedy: String = "write `if PIPELINE; then …; fi`") -> ShellError {
      .badArguments(
        "\(subject) would run in the system shell, which cannot reach the script",
        cause: "everything after !, | or > goes to that shell", remedy: remedy, at: word)
    }
    for (index, command) in outline.commands.enumerated() {
      let name = command.name
      if command.isSubstituted, table.beginsCommand(name), !variables.findsProgramOrBuiltin(name),
        command.call.first?.bareWord == name
      {
        return refusal("etch's `\(name)`", remedy: "assign the result to a variable first, as in `x=$(\(name) …)`")
      }
      // In `get /a | grep -q x && [ -z "$(ls /t)" ]`, this `ls` would list files.
      if isPipedCondition, command.isSubstituted, command.separator != "|", command.call.first?.bareWord == name,
        table[name]?.effects.contains(.readsKeys) == true
      {
        return refusal("`\(name)`", remedy: "for keys, use a second `if`; for files, put `env` before \(name)")
      }
      if command.isInSubshell || command.isInLoop { continue }
      // A bare `exit` has the status of the command before it.
      let followsSuccess =
        command.separator == "&&"
        || (command.separator == ";"
          && ["echo", "printf", "tee"].contains(outline.commands[..<index].last { !$0.isSubstituted }?.name))
      var status = command.call.dropFirst().first?.text ?? ""
      if followsSuccess, status == "" || status == "$?" { status = "0" }
      let maySucceed = status == "0" || (isStrict && Int(status) == nil && command.separator != "||")
      if name == "break" || name == "continue" || (name == "exit" && maySucceed) { return refusal("`\(name)`") }
      guard command.call.isEmpty, futileCommand == nil,
        let assigned = command.words.compactMap(\.assignedName).first(where: {
          variables.isAssigned($0) || (isStrict && !requiredNames.contains($0))
        })
      else { continue }
      return refusal("the assignment to \(assigned)")
    }
    return nil
  }

  /// The names of the plain `$NAME`s that neither etch, the environment, the system shell nor the line itself sets.
  func unsetNames(_ variables: Variables) -> [String] {
    // These builtins may set any variable.
    if outline.commands.contains(where: { [".", "eval", "source"].contains($0.name) }) { return [] }
    return requiredNames.filter { variables.valueForPrograms($0) == nil && !Self.isSetByShell($0) && !sets($0) }
  }

  func emptyName(in variables: Variables) -> String? {
    requiredNames.first { variables.valueForPrograms($0)?.isEmpty == true && !sets($0) }
  }

  private static func isSetByShell(_ name: String) -> Bool {
    let inAnyShell = ["IFS", "OLDPWD", "OPTARG", "OPTIND", "PATH", "PPID", "PWD"]
    let inBash = [
      "_", "EPOCHREALTIME", "EPOCHSECONDS", "EUID", "FUNCNAME", "GROUPS", "HOSTNAME", "HOSTTYPE", "LINENO", "MACHTYPE",
      "OSTYPE", "PIPESTATUS", "RANDOM", "REPLY", "SECONDS", "SHELL", "SHLVL", "SRANDOM", "TERM", "UID",
    ]
    return inAnyShell.contains(name) || (runsInBash && (inBash.contains(name) || name.hasPrefix("BASH")))
  }

  /// True if the line was generated for `> FILE` or `>> FILE`, and that file is known to be unwritable.
  func isFileUnwritable(with variables: Variables) -> Bool {
    guard isFileRedirection, let first = commands.first else { return false }
    return first.targets().compactMap { $0.path(with: variables) }.contains { path in
      // Give up on devices, and on names that the system shell may expand further.
      if Self.isDevice(path) || path.contains(where: "~*?[{".contains) { return false }
      let isDirectory = access(path + "/", F_OK) == 0
      if isDirectory { return true }
      let exists = access(path, F_OK) == 0
      return access(exists ? path : PosixDisk.folder(of: path), W_OK) != 0
    }
  }
}

extension SystemToken {
  /// The word with `~` and its variables expanded. Nil for a name such as `out-$(date)`.
  func path(with values: Variables) -> String? {
    isComputed ? nil : String(decoding: HomePath.expanded(expanded(with: values)), as: UTF8.self)
  }

  fileprivate func expanded(with values: Variables) -> [UInt8] {
    var text = bytes
    for (name, range) in variables.reversed() { text.replaceSubrange(range, with: values.valueForPrograms(name) ?? []) }
    return text
  }
}

extension Variables {
  func error(forUnsetInProgram name: String, at word: Word?) -> ShellError {
    .badArguments(
      "there is no variable \(name)", remedy: "\(advice(forUnknown: name)); if it may be unset, write ${\(name)-}",
      at: word)
  }

  /// The shell command that opens the file `$1`. As in git, VISUAL or EDITOR is the start of that command, so it may
  /// have flags and quotes.
  package var editor: String {
    let editor = ["VISUAL", "EDITOR"].compactMap(valueForPrograms).first { !$0.isEmpty }
    return (editor.map { String(decoding: $0, as: UTF8.self) } ?? "vi") + #" "$1""#
  }

  /// The value that `$NAME` has in the system shell.
  func valueForPrograms(_ name: String) -> [UInt8]? {
    values[name] ?? environmentVariable(name).map { Array($0.utf8) }
  }
}
