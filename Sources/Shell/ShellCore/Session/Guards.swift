import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

/// Decides whether a command may run, by its effects and the session's state.
package struct Guards {
  let session: Session
  let settings: Settings
  let viewpoint: Viewpoint

  package init(of session: Session) { self.init(session, session.settings, session.viewpoint) }

  package init(_ session: Session, _ settings: Settings, _ viewpoint: Viewpoint) {
    self.session = session
    self.settings = settings
    self.viewpoint = viewpoint
  }

  /// Runs the checks that need no node. `--check` stops here.
  ///
  /// - Parameter isCaptured: true if `let` stores the output. An atomic script may run a program only in that case.
  package func checkForm(of parsed: CommandTable.Parsed, isCaptured: Bool) throws(ShellError) {
    try checkForm(of: parsed, parsed.effects, isCaptured: isCaptured)
  }

  /// Throws if the session would refuse to run a command, or one inside it.
  package func checkAllowed(_ parsed: CommandTable.Parsed) throws(ShellError) {
    for layer in parsed.layers { try checkForm(of: layer, isCaptured: false) }
    for layer in parsed.substitutedLayers { try checkForm(of: layer, isCaptured: true) }
    for layer in parsed.layers + parsed.substitutedLayers { try checkPlace(of: layer.command) }
  }

  /// Throws if the command must not run, and prints its warnings.
  func admit(_ parsed: CommandTable.Parsed, _ effects: Effects, isCaptured: Bool) throws(ShellError) {
    try checkForm(of: parsed, effects, isCaptured: isCaptured)
    if parsed.command.place != .anywhere { try checkPlace(of: parsed.command) }
    if effects.contains(.writesFiles) || parsed.redirection != nil {
      for path in parsed.outputPaths(session.variables) { try session.node.protectedFiles.checkWrite(to: path) }
    }
    if effects.usesFiles { try checkFiles(of: parsed) }
    if effects.contains(.runsPrograms) || parsed.redirection != nil {
      for program in parsed.externalPrograms { try session.checkCluster(of: program) }
    }
    try checkKeys(of: parsed, mayWrite: effects.writes || parsed.selectsForWrite || parsed.flags[DryRun.flag])
    // If `at` has selected a past revision, tell the user about a command that uses the node but ignores that revision.
    // Commands are exempt if they read keys or history, make a backup, run other commands, or work on the session.
    if viewpoint.revision != 0, parsed.command.needsNode, effects.isDisjoint(with: [.readsKeys, .backsUp, .runsLines]),
      parsed.inner == nil, parsed.command.place != .session, !parsed.command.readsHistory
    {
      session.console.writeErrorLine(
        "\(parsed.command.name) uses the current state of the cluster, not revision \(viewpoint.revision)")
    }
  }

  private func checkForm(of parsed: CommandTable.Parsed, _ effects: Effects, isCaptured: Bool) throws(ShellError) {
    try refusePromptOnlySyntax(of: parsed)
    if let line = viewpoint.lineOfFailedChange, parsed.mayUseCurrentDirectory {
      throw ShellError(
        "the command was not run, because it depends on the current directory", cause: "`cd` failed in line \(line)")
    }
    if parsed.redirection != nil || parsed.nesting != nil || effects.contains(.runsPrograms) {
      try checkSystemLines(of: parsed, isStored: isCaptured)
    }
    if effects.writes, let ban = WriteBan(settings, viewpoint) { throw ban.refusal(of: parsed.command, session.mode) }
    if parsed.isBackground, !parsed.command.runsInBackground {
      throw ShellError.badArguments(
        "\(parsed.command.name) cannot run in the background",
        remedy:
          """
          remove the trailing &, or quote it if it is meant as text; only \(session.table.backgroundCommands) can run \
          in the background
          """
      )
    }
    guard settings.writes.isAtomic else { return }
    let reason =
      if !effects.isDisjoint(with: [.administers, .changesLeases]) {
        "a transaction can change only keys"
      } else if !effects.isDisjoint(with: [.keepsRunning, .waits]) {
        "an atomic script reads from a single revision, so it cannot wait for changes"
      } else if effects.contains(.runsPrograms), !isCaptured {
        "the effects of an external program cannot be rolled back"
      } else {
        String?.none
      }
    guard let reason else { return }
    let flag = parsed.command.flagsWithEffects.first { $0.effects.contains(.changesLeases) }
    throw ShellError(
      "\(parsed.command.name)\(flag.map { " --\($0.name)" } ?? "") cannot be part of an atomic script", cause: reason,
      remedy: "run the command before or after the script", status: ExitStatus.unsupported)
  }

  /// Rejects prompt-only flags and extra names outside the prompt. The parser accepts them everywhere.
  private func refusePromptOnlySyntax(of parsed: CommandTable.Parsed) throws(ShellError) {
    if parsed.command.takesSeveralNames || !parsed.command.promptFlags.isEmpty, !session.isTypedAtPrompt {
      if parsed.words.count > parsed.command.maximumWords { throw parsed.tooManyArguments() }
      for flag in parsed.command.promptFlags where parsed.flags.isGiven(flag) {
        throw ShellError("unknown flag: --\(flag.name)", at: parsed.flags.word(of: flag))
      }
    }
    if let inner = parsed.inner { try refusePromptOnlySyntax(of: inner) }
  }

  /// Throws if the command needs another kind of node or session, such as a remote cluster or the prompt.
  package func checkPlace(of command: Command) throws(ShellError) {
    let node = session.node
    switch command.place {
    case .remote where node.isEmbedded:
      throw ShellError(
        "\(command.name) needs a remote cluster, but this session uses an embedded node",
        remedy: "connect to a cluster with `connect ENDPOINTS`", status: ExitStatus.unsupported)
    case .lab where node.lab == nil && node.labSocket == nil && !node.growsOnDemand:
      let message =
        "\(command.name) needs an embedded cluster; this is \(node.isEmbedded ? "a single node" : node.name)"
      if session.parentHasSingleNode {
        throw ShellError(
          message,
          remedy: "add --nodes to the etch command that started this program, as in `etch --nodes 3 -- PROGRAM`",
          status: ExitStatus.unsupported)
      }
      if session.canGrow {
        throw ShellError(
          message, remedy: "add a member to turn this node into a cluster, or restart etch with `--nodes 5`",
          run: ["member add node-b http://node-b:2380"], status: ExitStatus.unsupported)
      }
      var remedy = "start an embedded cluster of five nodes, or use `--nodes 1` and grow it with `member add`"
      if !node.isEmbedded { remedy = "if another etch runs this cluster, type the command at its prompt; or \(remedy)" }
      throw ShellError(
        message, remedy: remedy, run: [.system("\(session.executablePath) --nodes 5")], status: ExitStatus.unsupported)
    case .session where session.mode == .oneShot:
      // A new session has nothing to undo.
      let remedy =
        command.effects.contains(.undoes)
        ? "use `revert KEY` to restore a key's previous value"
        : "to run it in a session, use `etch -c COMMAND -c COMMAND`"
      throw ShellError(
        "\(command.name) works only at the prompt and in scripts", remedy: remedy, status: ExitStatus.unsupported)
    default: break
    }
  }

  /// Throws if a variable, usually an empty one, makes the command change other keys than intended. A read gets a note,
  /// unless it selects keys for a write.
  package func checkKeys(of parsed: CommandTable.Parsed, mayWrite: Bool) throws(ShellError) {
    // Fast path for long scripts: a variable can affect the keys only through a word, a flag or an earlier `cd`. A
    // word's `valueParts` are the ranges that its variables have filled.
    let hasVariables = parsed.words.indices.contains {
      !parsed.words[$0].valueParts.isEmpty || parsed.words[$0].origin == .variable
    }
    var followsCD: Bool { !viewpoint.directory.isEmpty || (parsed.words.count < 2 && session.isDirectoryInDoubt) }
    guard hasVariables || !parsed.flags.isEmpty || followsCD else { return }
    if mayWrite { try checkRange(of: parsed) }
    if mayWrite || parsed.context.decidesBranch, parsed.command.listsItems != nil { try checkSearch(of: parsed) }
    if hasVariables { try checkListedNames(in: parsed) }
    try checkInsertedValues(in: parsed, mayWrite: mayWrite)
    let command = parsed.command
    var words = parsed.words.indices.filter { index in
      guard parsed.words[index].hasEmptyVariableAsSegment else { return false }
      return command.parameter(at: index).isKey || command.parameter(at: index).kind == .directory
    }.map { parsed.words[$0] }
    if !parsed.flags.isEmpty { words += command.flags.filter { $0.kind == .key }.compactMap(parsed.flags.word) }
    for word in words where word.hasEmptyVariableAsSegment {
      let error = ShellError.emptyVariable(in: word, of: command.name)
      // An empty `$root` at the start, as in `$root/config`, may be intended. `cd` decides where later lines write.
      let isOnlyAtStart = word.valueParts.allSatisfy { !$0.isEmpty || $0.lowerBound == 0 }
      if !isOnlyAtStart, mayWrite || command.name == "cd" || parsed.context.decidesBranch { throw error }
      try session.notePossibleMistake(Warning(error.message, remedy: error.remedy, at: word))
    }
  }

  /// Throws if a variable widens a write, as an empty `$name` does in `del --prefix /tenants/$name`.
  private func checkRange(of parsed: CommandTable.Parsed) throws(ShellError) {
    let isPattern = session.expandsPatterns(in: parsed.context) && parsed.words.first?.hasActiveWildcard == true
    let command = parsed.command
    let namesMany = command.parameters.contains { $0.isPrefix || $0.kind == .directory }
    guard !parsed.flags.isEmpty || command.maximumWords == .max || isPattern || namesMany else { return }
    let hasScope = isPattern || command.flags.contains { $0.role == .scope && parsed.flags[Flag.bool($0.name, "")] }
    let isRanged = hasScope || namesMany
    let isDirectory =
      parsed.flags[Scope.directory]
      || (command.parameters.contains { $0.kind == .directory } && !parsed.flags[Scope.prefix])
    var words = parsed.words.indices.filter { index in
      let parameter = command.parameter(at: index)
      return (parameter.isKey || parameter.kind == .directory) && (isRanged || parameter.isRepeated)
    }.map { parsed.words[$0] }
    if namesMany, words.isEmpty { words = [Word("")] }  // Stands for the current directory.
    // Refuse a key that is just an empty variable. In a range, only the first key counts.
    let sources = isRanged ? words.prefix(1) : words[...]
    if let word = sources.first(where: { $0.origin == .variable && $0.withoutRevision.isEmpty }) {
      throw .badArguments(
        "the variable is empty, so \(command.name) would apply to every key; nothing was changed",
        remedy: "check what sets the variable", at: word)
    }
    if isRanged, let word = words.first, word.endsInItem(of: .key), parsed.flags[Scope.prefix] {
      throw .badArguments(
        "\(word.shown) is a listed key, and --prefix would extend \(command.name) to every name that begins with it",
        remedy: "omit --prefix; `rm -r` deletes a listed key or directory", at: word)
    }
    if hasScope, let word = words.first, !word.valueParts.isEmpty, parsed.flags[Scope.prefix],
      RunningLoop.current?.isAtDirectory(viewpoint.key(word.bytes) + [DirectoryPath.separator]) == true
    {
      throw .badArguments(
        "\(word.shown) lacks the listed directory's slash, so --prefix would extend \(command.name) to its neighbours",
        remedy: "end the name with a /", at: word)
    }
    for word in words + command.flags.filter({ $0.kind == .key }).compactMap(parsed.flags.word) {
      let isRelative = word.bytes.first != DirectoryPath.separator && !word.hasListedName(at: 0)
      let reason =
        if word.endsInEmptyVariable(asPrefix: isRanged && !isDirectory) {
          "a variable is empty"
        } else if !isRanged, word.origin == .variable, !word.hasListedName(at: 0),
          word.bytes.allSatisfy("*?/".utf8.contains)
        {
          "a variable contains only wildcards and slashes"
        } else if isRelative, session.isDirectoryInDoubt {
          "a variable was empty in the last `cd` command"
        } else if isRelative, !viewpoint.directory.isEmpty,
          word.valueParts.contains(where: { word.bytes[$0].hasDotSegment })
        {
          "a variable contains a `.` or `..` path segment"
        } else {
          String?.none
        }
      guard let reason else { continue }
      let isInFlag = word.bytes.starts(with: "--".utf8)
      let key = isInFlag ? word.bytes.drop { $0 != UInt8(ascii: "=") }.dropFirst() : word.withoutRevision
      throw .badArguments(
        "\(reason), so \(command.name) would apply to all of \(Quoting.quoted(viewpoint.key(Array(key))))",
        remedy: ShellError.remedyForEmptyVariable, at: word)
    }
  }

  /// Throws if a variable in the pattern of `grep` or `find` is empty, so that other keys would match.
  private func checkSearch(of parsed: CommandTable.Parsed) throws(ShellError) {
    let command = parsed.command
    guard command.parameters.first?.kind == .text else { return }
    let patternFlag = command.flags.first { $0.role == .firstArgument }
    let patterns = parsed.words.prefix(1) + parsed.flags.typed.filter { $0.name == patternFlag?.name }.map(\.word)
    guard let word = patterns.first(where: { $0.valueParts.contains(where: \.isEmpty) }) else { return }
    throw .badArguments(
      "a variable in the pattern is empty, so \(command.name) could select other keys than intended",
      remedy: ShellError.remedyForEmptyVariable, at: word)
  }

  /// Throws if a command would use other files than the user meant.
  private func checkFiles(of parsed: CommandTable.Parsed) throws(ShellError) {
    if let word = parsed.files.first(where: \.hasEmptyVariableAsSegment) {
      throw .emptyVariable(in: word, of: parsed.command.name)
    }
    // Over SSH, refuse only commands that take --data-dir. Others may be reading a snapshot that was saved locally.
    if let host = session.connection.sshHost, parsed.isOffline, parsed.command.takesDataDirectory {
      throw .filesAreLocal(for: parsed.command, insteadOfOn: host)
    }
  }
}

extension Command {
  package var takesDataDirectory: Bool { flags.contains { $0.name == GlobalFlags.dataDirectory.flag.name } }
}

extension ShellError {
  fileprivate static let remedyForEmptyVariable =
    "check what sets the variable; if you mean this name, write it without the variable"

  package static func filesAreLocal(for command: Command, insteadOfOn host: String) -> ShellError {
    .badArguments(
      "\(command.name) uses the files on this machine, not those on \(host)", cause: "--ssh does not apply to files",
      remedy: "log in to \(host) and run the command there; for local files, omit --ssh, or the context that has it")
  }

  static func emptyVariable(in word: Word, of user: String) -> ShellError {
    .badArguments(
      "a variable is empty, which gives \(user) the path \(Quoting.quoted(word.bytes))", remedy: remedyForEmptyVariable,
      at: word)
  }
}

extension Word {
  /// True if an empty variable widens the selection: it is last in the key (apart from `*`), or the key is only
  /// slashes. That holds for `/tenants/$name` and `$root/`, but not for `/app$suffix/`.
  ///
  /// - Parameter asPrefix: false for a directory, where an empty variable in `/app$suffix` selects no extra keys.
  package func endsInEmptyVariable(asPrefix: Bool) -> Bool {
    let key = withoutRevision
    let isRoot = key.allSatisfy { $0 == DirectoryPath.separator }
    return valueParts.contains { part in
      guard part.isEmpty, part.upperBound <= key.count else { return false }
      let rest = key[part.upperBound...]
      let widens = asPrefix || !rest.isEmpty || key[..<part.lowerBound].last == DirectoryPath.separator
      return isRoot || (widens && rest.allSatisfy { $0 == UInt8(ascii: "*") })
    }
  }

  /// True for `envs/$name` and `$root/config` if the variable is empty, but not for `config$suffix`.
  package var hasEmptyVariableAsSegment: Bool {
    let slash = DirectoryPath.separator
    return !bytes.isEmpty && origin != .hereDocument
      && valueParts.contains { part in
        let before = bytes[..<part.lowerBound].last ?? slash
        let after = bytes[part.upperBound...].first ?? slash
        return part.isEmpty && before == slash && after == slash
      }
  }

  /// The bytes without a typed `@REVISION` at the end. An `@` that came from a variable is a part of the key.
  fileprivate var withoutRevision: ArraySlice<UInt8> {
    guard let sign = bytes.lastIndex(of: UInt8(ascii: "@")), !valueParts.contains(where: { $0.contains(sign) }),
      TypedRevision(bytes[(sign + 1)...], withTimes: true) != nil
    else { return bytes[...] }
    return bytes[..<sign]
  }
}

extension ArraySlice<UInt8> {
  /// True if a segment of the path is `.` or `..`.
  fileprivate var hasDotSegment: Bool {
    split(separator: DirectoryPath.separator).contains { segment in
      segment.count <= 2 && segment.allSatisfy { $0 == UInt8(ascii: ".") }
    }
  }
}
