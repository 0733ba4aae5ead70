import Essentials
import Keyspace
import Platform
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal
import SystemShell

/// A session's variables, which are set with `-v`, an assignment or `let`.
package struct Variables: Sendable {
  /// The size limit for a variable that is passed to a program. Linux can't start a program with a much longer one.
  private static let environmentValueLimit = 100_000

  package private(set) var values: [String: [UInt8]] = [:]
  /// The bytes of all ``values``.
  private var size = 0

  /// The names that were set with `-v`, and have not been overwritten.
  package private(set) var parameters: Set<String> = []
  /// The variables that may need hiding, with the reasons: credentials, and values computed from credentials or keys.
  package private(set) var traced: [String: TracedValue] = [:]
  /// The variables that hold an item of `each`.
  private(set) var items: [String: ItemKind] = [:]
  private var gaps: [String: [Int]] = [:]  // See `InsertedValue`.
  private var flaws: [String: InsertedValue.Flaw] = [:]
  /// The names whose assignment has failed. The environment must not stand in for them.
  private var failed: Set<String> = []
  /// The values that a script has given to the environment's ETCDCTL_ variables.
  private var exported: [String: [UInt8]] = [:]
  /// True in a check of a script, where made-up values stand for the results of commands.
  package var hasPlaceholders = false

  package init() {}

  /// Sets a variable from `-v`.
  package mutating func setParameter(_ value: [UInt8], as name: String) {
    set(name, to: InsertedValue(value))
    parameters.insert(name)
  }

  /// Sets a variable, and `NAME_revision` if the value has a revision.
  package mutating func assign(_ value: InsertedValue, to name: String) throws(ShellError) {
    let total = size - (values[name]?.count ?? 0) + value.bytes.count
    guard total <= SizeLimit.small.bytes || total <= SizeLimit.variables.bytes else {
      throw ShellError(
        "there is no room for the variable \(name)", cause: SizeLimit.variables.refusalCause,
        remedy: "empty a large variable with `NAME=`, or write the data to a file with `> FILE`",
        status: ExitStatus.invalidInput)
    }
    set(name, to: value)
    if let revision = value.revision { set("\(name)_revision", to: InsertedValue(Array("\(revision)".utf8))) }
  }

  /// Sets a variable to a command's result, which also outdates an earlier result's revision.
  package mutating func keep(_ result: InsertedValue, as name: String) throws(ShellError) {
    try assign(result, to: name)
    if result.revision == nil { forgetRevision(of: name) }
  }

  mutating func forgetRevision(of name: String) { set("\(name)_revision", to: nil) }

  /// True if the variable has no value because its line has failed, so that no default may stand in for it.
  func hasFailed(_ name: String) -> Bool { values[name] == nil && failed.contains(name) }

  /// - Parameter value: nil if it is not known.
  package mutating func export(_ value: [UInt8]?, as name: String) {
    exported[name] = value
    if value == nil { failed.insert(name) } else { failed.remove(name) }
  }

  /// Sets the variable of a loop.
  package mutating func bind(_ name: String, to item: Item) {
    var value = InsertedValue(item.bytes, trace: item.trace, item: item.kind)
    value.gaps = item.gaps
    value.flaw = item.flaw
    set(name, to: value)
  }

  /// Gives a variable the state that it had in `earlier`, where it may not have existed.
  package mutating func restore(_ name: String, from earlier: Variables) {
    set(name, to: earlier.value(of: name, readingEnvironment: false))
    if earlier.parameters.contains(name) { parameters.insert(name) }
  }

  /// Unsets a variable whose assignment has failed, so that later lines can't use an old value.
  mutating func remove(_ name: String) {
    set(name, to: nil)
    forgetRevision(of: name)
    failed.insert(name)
  }

  private mutating func set(_ name: String, to value: InsertedValue?) {
    size += (value?.bytes.count ?? 0) - (values[name]?.count ?? 0)
    values[name] = value?.bytes
    traced[name] = value.flatMap { Self.trace(of: $0, in: name) }
    items[name] = value?.item
    gaps[name] = value?.gaps.isEmpty == false ? value?.gaps : nil
    flaws[name] = value?.flaw
    parameters.remove(name)
  }

  /// The value's own trace, with the evidence of a name such as `DB_PASSWORD`. Nil if there is nothing to trace.
  static func trace(of value: InsertedValue, in name: String) -> TracedValue? {
    var trace = value.trace ?? TracedValue(value.bytes)
    let ownEvidence = Secrets.evidence(forVariable: name, holding: Data(value.bytes))
    if ownEvidence != .none {
      trace.bytes = value.bytes
      trace.addEvidence(ownEvidence)
    }
    return !trace.sourceKeys.isEmpty || trace.evidence != .none ? trace : nil
  }

  /// - Parameter readingEnvironment: true to take the environment's variable if etch has none of that name.
  package func value(of name: String, readingEnvironment: Bool = true) -> InsertedValue? {
    guard let bytes = values[name] else { return readingEnvironment ? environmentValue(of: name) : nil }
    var value = InsertedValue(bytes, trace: traced[name], item: items[name])
    if !gaps.isEmpty { value.gaps = gaps[name] ?? [] }
    if !flaws.isEmpty { value.flaw = flaws[name] }
    return value
  }

  private func environmentValue(of name: String) -> InsertedValue? {
    let inherited = getenv(name).map { Array(UnsafeRawBufferPointer(start: $0, count: strlen($0))) }
    guard !failed.contains(name), var value = (exported[name] ?? inherited).map({ InsertedValue($0) }) else {
      return nil
    }
    value.trace = traced[name] ?? Self.trace(of: value, in: name)
    return value
  }

  /// True if a line of the script has set the variable.
  func isAssigned(_ name: String) -> Bool { values[name] != nil && !parameters.contains(name) }

  /// False for a variable from `-v`, and for the item of a loop.
  package func isOrdinary(_ name: String) -> Bool { !parameters.contains(name) && items[name] == nil }

  /// Hides the variable from now on, because it has been written to a key with a secret name.
  mutating func hide(_ name: String) {
    guard let value = value(of: name) else { return }
    var trace = value.trace ?? TracedValue(value.bytes)
    trace.bytes = value.bytes
    trace.addEvidence(.name)
    traced[name] = trace
  }

  /// The names of the secret variables, marked like secret keys, so that Tab completion hides their values.
  package var secretMarks: SecretMarks {
    traced.filter(\.value.isSecret).reduce(into: SecretMarks()) { marks, variable in
      marks.mark(Array(variable.key.utf8), on: variable.value.evidence)
    }
  }

  /// The traces of the variables that a system shell line refers to.
  func tracedValues(namedIn line: String) -> [TracedValue] { Self.names(in: line).compactMap { value(of: $0)?.trace } }

  /// Replaces the plain variables in a word by their values. Leaves the word as it is if one of them is not set.
  package func replace(in word: inout Word, readingEnvironment: Bool = true, asJSON json: JSONQuoting? = nil)
    throws(ShellError)
  {
    var insertions: [Word.Insertion] = []
    for (name, place) in word.references {
      guard let value = value(of: name, readingEnvironment: readingEnvironment) else { return }
      insertions.append(.init(value, of: name, at: place))
    }
    if !insertions.isEmpty { try word.insert(insertions, asJSON: json) }
  }

  /// The variable that a name was probably meant to be.
  func name(similarTo name: String) -> String? { NearMiss.best(for: name, among: values.keys.sorted()) }

  func advice(forUnknown name: String) -> String {
    if failed.contains(name) { return "etch has no value from the line that was to set it" }
    if getenv(name) != nil {
      return "to use the environment's variable here, first write `\(name)=$\(name)`, or start etch with `-v \(name)`"
    }
    let suggestion = self.name(similarTo: name).map { "did you mean $\($0)? Otherwise, " } ?? ""
    return suggestion + "set the variable with `\(name)=VALUE` or `-v \(name)=VALUE`"
  }

  /// A shell sets these when it starts.
  private static let namesOfShell: Set = ["LINENO", "OLDPWD", "OPTIND", "PPID", "PWD", "RANDOM", "SECONDS"]

  /// The variables as environment entries for a system shell line. Omits values that are binary or too long, and throws
  /// if the line uses such a variable.
  func forPrograms(in line: String) throws(ShellError) -> [(String, String)] {
    var environment: [(String, String)] = []
    for (name, value) in values {
      // To grep, a final newline would begin a second pattern, which matches everything.
      let text = String(validating: flaws[name] == .newline ? value.withoutNewlineIfOneLine : value[...], as: UTF8.self)
      if Self.namesOfShell.contains(name), Self.names(in: line).contains(name) {
        throw ShellError("the system shell would replace the variable \(name)", remedy: "give it another name")
      } else if let text, value.count < Self.environmentValueLimit, !value.contains(0) {
        environment.append((name, text))
      } else if Self.names(in: line).contains(name) {
        throw ShellError(
          "cannot pass the variable \(name) to an external program",
          cause: value.count < Self.environmentValueLimit
            ? "the value contains a NUL byte or is not valid UTF-8"
            : "the value is \(value.count) bytes long, and must be shorter than \(Self.environmentValueLimit) bytes",
          remedy: "pass the value through a pipe or a file instead, as in `get KEY | PROGRAM`")
      }
    }
    return environment
  }

  /// True if the system shell would find the program. A variable named PATH replaces the environment's.
  package func findsProgram(_ name: String) -> Bool {
    ChildProcess.isInstalled(name, path: values["PATH"].map { String(decoding: $0, as: UTF8.self) })
  }

  /// True if the system shell knows the name of one of etch's commands too.
  package func findsProgramOrBuiltin(_ name: String) -> Bool {
    let others = ["!", "echo", "exit", "fg", "help", "history", "jobs", "pwd", "time", "true", "false", "test", "["]
    return SystemLine.stateBuiltins.contains(name) || others.contains(name) || findsProgram(name)
  }

  /// The names in each `$NAME`, `${NAME…}` and `${#NAME}`.
  private static func names(in line: String) -> Set<String> {
    // These programs read the environment themselves.
    var line = line.replacing(/printenv +/, with: "$")
    if line.contains("jq") { line.replace(/[^\w.\/-](env|ENV)\./, with: "$") }
    let texts = line.utf8.split(separator: UInt8(ascii: "$"), omittingEmptySubsequences: false).dropFirst()
    return Set(
      texts.map { text in
        let name = text.drop { $0 == UInt8(ascii: "{") || $0 == UInt8(ascii: "#") }.prefix(while: Word.isNameCharacter)
        return String(decoding: name, as: UTF8.self)
      })
  }
}

extension InsertedValue {
  /// The value of a word whose variables have been replaced, as `let NAME = echo WORD` would store it.
  init(_ word: Word) {
    self.init(word.bytes, trace: ValueTrace.combining(word.tracedValues, into: word.bytes))
    takeFacts(from: word)
    revision = word.revision
  }

  /// Keeps what the guards know about a word with the same bytes.
  mutating func takeFacts(from word: Word) {
    // In `quota=$tenant/quota`, the result is a full name too.
    if word.hasListedName(at: 0) {
      item = word.endsInListedDirectory ? .directory : .key
    } else if let last = word.itemParts.last, last.range.upperBound == bytes.count {
      let isWhole = last.range.lowerBound == 0
      if isWhole ? last.kind == .row || bytes.last == DirectoryPath.separator : word.endsInListedDirectory {
        item = isWhole ? last.kind : .directoryEnd
      }
    }
    let offsets = word.valueParts.lazy.filter(\.isEmpty).map(\.lowerBound).filter { [bytes] offset in
      offset == 0 || offset >= bytes.count || bytes[offset - 1] == DirectoryPath.separator
    }
    gaps = bytes.isEmpty ? [] : Set(offsets.map { min($0, word.bytes.count) }).sorted()
    flaw = word.flaw
  }
}
