import Connections
import Platform
import ShellCore
import ShellFlags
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
    guard isScriptPath(path) else {
      if flags[GlobalFlags.stay] {
        throw .badArguments("--stay cannot be combined with a command", remedy: "use -c 'COMMAND' or -f FILE")
      }
      return nil
    }
    // `etch --local FILE` must not run a configuration file, so require the .etch suffix or a `#!` line for etch.
    if flags[GlobalFlags.local] == GlobalFlags.local.flag.valueIfOmitted, !isMarkedAsScript(path) {
      try Connection.rejectFileAfterBareLocal(first, after: flags)
    }
    try flags.set(GlobalFlags.file.flag, to: first.bytes, word: first)
    guard let extra = try readLeadingFlags(Array(rest.dropFirst()), known, table, into: &flags).first else {
      return flags
    }
    throw .badArguments(
      "unexpected argument \"\(extra.shown)\" after the script's path",
      remedy: "pass parameters to a script with -v NAME=VALUE")
  }

  /// True if a pipe or a file, rather than a terminal or /dev/null, gets the output of a single line.
  var isOutputCaptured: Bool {
    switch mode {
    case .oneShot: break
    case .script(let sources) where sources.count == 1 && sources[0].isSingleLine && followUp == nil: break
    default: return false
    }
    var output = stat()
    return fstat(STDOUT_FILENO, &output) == 0 && output.st_mode & S_IFMT != S_IFCHR
  }

  static func isScriptPath(_ path: String) -> Bool {
    path.hasPrefix("./") || path.hasPrefix("../") || (path.contains("/") && access(path, F_OK) == 0)
  }

  private static func isMarkedAsScript(_ path: String) -> Bool {
    if path.hasSuffix(".etch") { return true }
    let bytes = SystemCalls.contents(of: path, limit: .standard) ?? []
    let firstLine = String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
    return firstLine.hasPrefix("#!") && firstLine.contains(ProgramName.etch.rawValue)
  }

  mutating func applyScriptFlags(_ flags: FlagValues, _ environment: [String: String]) throws(ShellError) {
    for text in flags.all(GlobalFlags.variable) { try define(text, environment) }
    settings.isStrict = flags[GlobalFlags.strict]
    for text in flags.all(GlobalFlags.warningsAsErrors) { settings.warningsAsErrors = try .init(flagValue: text) }
    settings.echoes = flags[GlobalFlags.echo]
    let isAtomic = flags[GlobalFlags.atomic]
    let runsKeptPrograms = flags[GlobalFlags.runsKeptPrograms]
    if flags[GlobalFlags.dryRun] {
      settings.writes = .dryRun(isAtomic: isAtomic, runsKeptPrograms: runsKeptPrograms)
    } else if runsKeptPrograms {
      throw .badArguments("--run-let requires --dry-run")
    } else if isAtomic {
      settings.writes = .atomic
    } else {
      settings.writes = flags[GlobalFlags.batch] ? .batched : .direct
    }
    onlyChecks = flags[GlobalFlags.check]
    if settings.writes.isAtomic, settings.keepsGoing {
      throw .badArguments(
        "--atomic and --keep-going cannot be combined", cause: "an atomic script writes nothing if any command fails")
    }
    if settings.writes.isDryRun, case .copy(_, let directory?) = node {
      throw .badArguments(
        "cannot restore a snapshot to \(directory) during a dry run",
        remedy: "omit --data-dir to load the snapshot into memory")
    }
    if case .prompt = mode, let flag = GlobalFlags.onlyForScripts.first(where: flags.isGiven) {
      throw .badArguments("--\(flag.name) requires a script", remedy: "specify a script with -f FILE or -c LINE")
    }
  }

  /// Defines a script variable from `NAME=VALUE`, or from `NAME` alone, which takes the value from the environment.
  private mutating func define(_ text: [UInt8], _ environment: [String: String]) throws(ShellError) {
    let bytes = text.prefix { $0 != UInt8(ascii: "=") }
    let name = String(decoding: bytes, as: UTF8.self)
    guard Word.isVariableName(bytes) else {
      throw .badArguments(
        "invalid variable name \"\(Quoting.shown(Array(bytes)))\" for -v",
        remedy: "use letters, digits and underscores, as in `-v env=prod`")
    }
    let hasValue = bytes.count < text.count
    if hasValue { return variables.setParameter(Array(text[(bytes.count + 1)...]), as: name) }
    guard let value = environment[name] else {
      throw .badArguments(
        "-v \(name): the environment variable \(name) is not set",
        remedy: "export the variable, or pass -v \(name)=VALUE")
    }
    variables.setParameter(Array(value.utf8), as: name)
  }
}

extension WarningsAsErrors {
  /// Reads `all`, or any value of a Boolean flag.
  fileprivate init(flagValue text: String) throws(ShellError) {
    if text == Self.all.rawValue {
      self = .all
      return
    }
    let boolFlag = Flag.bool(GlobalFlags.warningsAsErrors.flag.name, "")  // Only for its parser and error message.
    var values = FlagValues()
    do {
      try values.set(boolFlag.flag, to: Array(text.utf8), word: Word(text))
    } catch var error {
      error.remedy = "expected true, false or all"
      throw error
    }
    self = values[boolFlag] ? .on : .off
  }
}
