import Platform
import ShellCore
import ShellLanguage

// The parts of the command line that concern scripts.
extension Launch {
  /// Reads a command line without a command: flags, and perhaps the path of a script, as a `#!` line passes it.
  ///
  /// - Returns: nil if there is a command.
  static func scriptFlags(in words: [Word], _ table: CommandTable) throws(ShellError) -> FlagValues? {
    let known = GlobalFlags.program + GlobalFlags.all
    var flags = FlagValues()
    let rest = try readLeadingFlags(words, known, table, into: &flags)
    guard let first = rest.first else { return flags }
    let path = first.text
    guard path.hasPrefix("./") || path.hasPrefix("../") || path.contains("/") && access(path, F_OK) == 0 else {
      return nil
    }
    try flags.set(GlobalFlags.file.flag, to: first.bytes, word: first)
    guard let extra = try readLeadingFlags(Array(rest.dropFirst()), known, table, into: &flags).first else {
      return flags
    }
    throw .badArguments("a script does not take \"\(extra.shown)\"", remedy: "give it parameters with -v NAME=VALUE")
  }

  /// - Parameter inherited: the flags that the ETCDCTL_ variables stand for.
  mutating func applyScriptFlags(
    _ flags: FlagValues, _ inherited: FlagValues, _ environment: [String: String]
  ) throws(ShellError) {
    for text in flags.all(GlobalFlags.variable) { try define(text, environment) }
    settings.isStrict = flags[GlobalFlags.strict]
    settings.echoes = flags[GlobalFlags.echo]
    let isAtomic = flags[GlobalFlags.atomic]
    let runsKeptPrograms = flags[GlobalFlags.runsKeptPrograms]
    if flags[GlobalFlags.dryRun] {
      settings.writes = .dryRun(isAtomic: isAtomic, runsKeptPrograms: runsKeptPrograms)
    } else if runsKeptPrograms {
      throw .badArguments("--run-let needs --dry-run")
    } else if isAtomic {
      settings.writes = .atomic
    } else {
      settings.writes = flags[GlobalFlags.batch] ? .batched : .direct
    }
    onlyChecks = flags[GlobalFlags.check]
    if settings.writes.isAtomic, settings.keepsGoing {
      throw .badArguments("--atomic and --keep-going cannot be combined", cause: "after an error nothing is written")
    }
    if settings.writes.isDryRun, case .copy(_, let folder?) = node {
      throw .badArguments("a dry run does not restore a snapshot to \(folder)", remedy: "leave out --data-dir")
    }
    let isScript = if case .script = mode { true } else { false }
    if case .prompt = mode, let flag = GlobalFlags.onlyForScripts.first(where: flags.isGiven) {
      throw .badArguments("--\(flag.name) needs a script", remedy: "for example etch --\(flag.name) -f FILE")
    }
    guard node == .memory, listenURLs.isEmpty else { return }
    // Environment variables count only for a script. A prompt's banner names its node, and they may be for `connect`.
    let endpoints = GlobalFlags.endpoints.flag.variable
    let evidence: String
    if let flag = GlobalFlags.identity.first(where: flags.isGiven) {
      evidence = "--\(flag.name) is given"
    } else if isScript, let flag = GlobalFlags.identity.first(where: inherited.isGiven) {
      evidence = "\(flag.variable) is set"
    } else if isScript, environment[endpoints] != nil {
      evidence = "\(endpoints) is empty"
    } else {
      return
    }
    unmeantNode = LintWarning(
      "\(evidence), but no cluster is named: this is a new, empty node in memory",
      remedy: isScript ? "give --endpoints or --context" : "connect ENDPOINTS, or repeat the line to stay here")
  }

  /// Reads `NAME=VALUE` or `NAME`.
  private mutating func define(_ text: [UInt8], _ environment: [String: String]) throws(ShellError) {
    let bytes = text.prefix { $0 != UInt8(ascii: "=") }
    let name = String(decoding: bytes, as: UTF8.self)
    guard Word.isVariableName(bytes) else {
      throw .badArguments(
        "-v needs a name of letters, digits and underscores, not \"\(Quoting.shown(Array(bytes)))\"",
        remedy: "for example -v env=prod")
    }
    if bytes.count < text.count { return variables.give(Array(text[(bytes.count + 1)...]), as: name) }
    guard let value = environment[name] else {
      throw .badArguments(
        "-v \(name): the environment has no such variable", remedy: "export it, or give -v \(name)=VALUE")
    }
    variables.give(Array(value.utf8), as: name)
  }
}
