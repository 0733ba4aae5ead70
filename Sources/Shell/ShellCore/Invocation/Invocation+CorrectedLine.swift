import Essentials
import EtcdAPI
import ShellFlags
import ShellLanguage
import ShellSyntax

extension Invocation {
  /// Builds a corrected version of this command line to suggest, keeping its other flags and arguments.
  ///
  ///     del /app/ --exclude keep --yes      adding --prefix      del --prefix --exclude keep /app/
  ///
  /// - Parameters:
  ///   - added: Boolean flags to add. If one of them selects more keys, the typed `--prefix` and `-r` are dropped.
  ///     So is `--yes`, because the user has not agreed to change those keys.
  ///   - revision: a value for `--rev`.
  ///   - replacements: new arguments by position, with keys as full names.
  /// - Returns: one command, or none if it would be invalid, incomplete or reveal a password. The caller's message must
  ///   therefore describe the correction too.
  package func correctedLines(
    adding added: [Flag] = [], revision: Int64? = nil, replacing replacements: [Int: Data] = [:]
  ) -> [SuggestedCommand] {
    // Suggest nothing for redirected output: the line would lack the redirection, which may be saving the old values.
    guard divertedOutput == nil, let kept = keptFlags(beside: added), let operands = operands(replacing: replacements)
    else { return [] }
    var nameAndFlags: [SuggestedCommand] = ["\(syntax: command.name)"] + added.map { $0.spelled(with: nil) }
    nameAndFlags += kept
    if let revision { nameAndFlags.append("--rev \(revision)") }

    let text = SuggestedCommand(joining: nameAndFlags + operands).text
    guard isValid(text), !SecretFinder(table: session.table).holdsSecret(text) else { return [] }
    return [SuggestedCommand(joining: nameAndFlags + sessionFlags + operands + (isBackground ? ["&"] : []))]
  }

  /// The typed flags to repeat in the corrected line. Nil if one of them is unknown or has a secret value.
  private func keptFlags(beside added: [Flag]) -> [SuggestedCommand]? {
    var dropped = added
    if added.contains(where: { $0.role == .scope }) {
      dropped += Flag.list(Scope.prefix, Scope.directory, Confirmation.yes)
    } else if flags[Scope.directory] {
      // Drop the --prefix that the resolver has added, because it can't be typed together with -r.
      dropped.append(Scope.prefix.flag)
    }
    let known = command.flags + command.promptFlags + session.table.commonFlags
    var kept: [SuggestedCommand] = []
    for (name, text, word) in flags.typed where !dropped.contains(where: { $0.name == name }) {
      guard let flag = known.first(where: { $0.name == name }), !word.hasSecretVariable else { return nil }
      kept.append(flag.spelled(with: text))
    }
    return kept
  }

  /// For a single command, the flags that became session settings. Printing the line adds the connection flags.
  private var sessionFlags: [SuggestedCommand] {
    guard session.mode == .oneShot else { return [] }
    let settings = session.settings
    var spellings: [SuggestedCommand] = []
    if settings.format != .simple, !isGiven(GlobalFlags.format) { spellings.append("-w \(settings.format.rawValue)") }
    if settings.isHex, !isGiven(GlobalFlags.hex) { spellings.append("--hex") }
    if settings.staysReadOnly { spellings.append("--readonly") }
    if settings.writes.isAtomic { spellings.append("--atomic") }
    if settings.isStrict { spellings.append("--strict") }
    if settings.warningsAsErrors == .on { spellings.append("--warnings-as-errors") }
    if settings.warningsAsErrors == .all { spellings.append("--warnings-as-errors=all") }
    return spellings
  }

  /// The arguments, with `--` where they need it. Nil if one of them can't be written out.
  private func operands(replacing replacements: [Int: Data]) -> [SuggestedCommand]? {
    // Skip the first argument if the parser copied it from a flag such as `grep -e`, so that it doesn't appear twice.
    let isFirstInFlag = command.flags.contains { $0.role == .firstArgument && isGiven($0) }
    var operands: [SuggestedCommand] = []
    var needsDashes = false
    for index in words.indices.dropFirst(isFirstInFlag ? 1 : 0) {
      let word = replacements[index].map { Word(Array($0)) } ?? words[index]
      guard let operand = operand(word, at: index, isReplaced: replacements[index] != nil) else { return nil }
      if index == ownArgumentIndices.upperBound {
        operands.append("--")  // The program to run and its arguments begin here.
      } else if ownArgumentIndices.contains(index), command.takesAsFlag(Word(word.bytes)) {
        needsDashes = true
      }
      operands.append(operand)
    }
    return needsDashes ? ["--"] + operands : operands
  }

  private func operand(_ word: Word, at index: Int, isReplaced: Bool) -> SuggestedCommand? {
    let parameter = command.parameter(at: index)
    let isRevision = parameter.kind == .revision && typedRevision(word) != nil
    let isName = parameter.isKey || parameter.kind == .directory || parameter.kind == .revision
    guard isName, !isRevision, ownArgumentIndices.contains(index) else {
      return word.hasSecretVariable ? nil : "\(word.bytes)"
    }
    if isReplaced { return suggestedName(word.data) }
    // Give up on a pattern or `KEY@REVISION`, because quoting the name would make the wildcard or `@` literal.
    let hasRevision = parameter.kind == .revision && word.splitAtRevision(withTimes: isTypedAtPrompt) != nil
    if isPattern(at: index) || hasRevision { return nil }
    return suggestedName(word.data, isKey: !word.endsBare)
  }

  private func isValid(_ line: String) -> Bool {
    guard let statement = try? session.table.parser.firstStatement(in: line),
      let parsed = try? session.table.parse(statement.words)
    else { return false }
    let invocation = Invocation(parsed, session: session, viewpoint: viewpoint, console: console, etcd: etcd)
    return (try? invocation.checkOptions()) != nil
  }

  /// A key as an argument of a suggested command, spelled so that it means the same in the current directory.
  ///
  /// - Parameter isKey: true if a final slash belongs to a single key.
  package func suggestedName(_ key: Data, isKey: Bool = false) -> SuggestedCommand {
    let name = argument(forKey: key)
    // Outside the prompt, the user may paste the command into the system shell, so use ordinary quoting.
    guard session.mode == .prompt else { return "\(name)" }
    return "\(syntax: Quoting.name(name, isKey: isKey))"
  }
}

extension Flag {
  /// - Parameter value: nil for a switch that is on.
  fileprivate func spelled(with value: [UInt8]?) -> SuggestedCommand {
    let shortest = shorthand.map { "-\($0)" } ?? "--\(name)"
    guard let value else { return "\(syntax: shortest)" }
    return needsValue ? "\(syntax: shortest) \(value)" : "--\(syntax: name)=\(value)"
  }
}

extension SuggestedCommand {
  package init(joining parts: [SuggestedCommand]) { self = "\(syntax: parts.map(\.text).joined(separator: " "))" }
}
