import Essentials
import Platform
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal
import SystemShell

/// A session's variables, which are set with `-v` or `let`.
package struct Variables: Sendable {
  /// The size limit for a variable that is passed to a program. Linux can't start a program with a much longer one.
  private static let environmentValueLimit = 100_000

  package private(set) var values: [String: [UInt8]] = [:]

  /// The names that were set with `-v`, and have not been overwritten by `let`.
  package private(set) var parameters: Set<String> = []
  /// The variables whose value ends in an empty variable, as in `let prefix = echo /tenants/$name` with no name.
  private var openEnded: Set<String> = []
  /// The variables that may need hiding, with the reasons: credentials, and values computed from credentials or keys.
  package private(set) var traced: [String: TracedValue] = [:]
  /// The variables that hold an item of `each`.
  private(set) var items: [String: ItemKind] = [:]
  /// True in a check of a script, where made-up values stand for the results of `let`.
  package var hasPlaceholders = false

  package init() {}

  /// Sets a variable from `-v`.
  package mutating func setParameter(_ value: [UInt8], as name: String) {
    set(name, to: value)
    parameters.insert(name)
  }

  /// Sets a variable to the result of a `let`.
  ///
  /// - Parameters:
  ///   - revision: kept as `NAME_revision`; nil if the command had none.
  ///   - source: the last word of the command, which may be the value itself.
  ///   - trace: the evidence that the command's output is secret, and the keys that it was read from.
  package mutating func keep(
    _ value: [UInt8], revision: Int64?, as name: String, from source: Word? = nil, trace: TracedValue? = nil
  ) {
    if let source, source.bytes == value, source.endsInEmptyVariable(asPrefix: true) {
      openEnded.insert(name)
    } else {
      openEnded.remove(name)
    }
    set(name, to: value, trace: trace)
    // In `let quota = echo $tenant/quota`, the result is a full name too.
    items[name] = source?.bytes == value && source?.hasListedName(at: 0) == true ? .key : nil
    parameters.remove(name)
    values["\(name)_revision"] = revision.map { Array("\($0)".utf8) }
  }

  /// Sets the variable of `each`.
  package mutating func bind(_ name: String, to item: Item) {
    set(name, to: item.bytes, trace: item.trace)
    items[name] = item.kind
    parameters.remove(name)
    openEnded.remove(name)
  }

  /// Gives a variable the state that it had in `earlier`, where it may not have existed.
  package mutating func restore(_ name: String, from earlier: Variables) {
    values[name] = earlier.values[name]
    traced[name] = earlier.traced[name]
    items[name] = earlier.items[name]
    if earlier.parameters.contains(name) { parameters.insert(name) }
    if earlier.openEnded.contains(name) { openEnded.insert(name) }
  }

  /// Unsets a variable whose `let` has failed, so that later lines can't use an old value.
  mutating func remove(_ name: String) {
    values[name] = nil
    values["\(name)_revision"] = nil
    parameters.remove(name)
  }

  private mutating func set(_ name: String, to value: [UInt8], trace: TracedValue? = nil) {
    values[name] = value
    var trace = trace ?? TracedValue(value)
    let ownEvidence = Secrets.evidence(forVariable: name, holding: Data(value))
    if ownEvidence != .none {
      trace.bytes = value
      trace.evidence = max(ownEvidence, trace.evidence)
    }
    let needsTracing = trace.evidence != .none || !trace.sourceKeys.isEmpty
    traced[name] = needsTracing ? trace : nil
  }

  /// Hides the variable from now on, because it has been written to a key with a secret name.
  mutating func hide(_ name: String) {
    guard let value = values[name] else { return }
    var trace = traced[name] ?? TracedValue(value)
    trace.bytes = value
    trace.evidence = max(trace.evidence, .name)
    traced[name] = trace
  }

  /// The names of the secret variables, marked like secret keys, so that Tab completion hides their values.
  package var secretMarks: SecretMarks {
    traced.filter(\.value.isSecret).reduce(into: SecretMarks()) { marks, variable in
      marks.mark(Array(variable.key.utf8), on: variable.value.evidence)
    }
  }

  /// The ``traced`` values of the variables that a system shell line refers to.
  func tracedValues(namedIn line: String) -> [TracedValue] {
    traced.filter { Self.isNamed($0.key, in: line) }.map(\.value)
  }

  /// Replaces the variables in a word by their values. Leaves the word as it is if one of them is not set.
  package func replace(in word: inout Word, _ references: [Word.Reference], keepingJSON keepsJSON: Bool)
    throws(ShellError)
  {
    guard references.allSatisfy({ values[$0.name] != nil }) else { return }
    if !traced.isEmpty { word.tracedValues += references.compactMap { traced[$0.name] } }
    if let first = references.first, first.place == word.bytes.indices { word.variableName = first.name }
    let references = items.isEmpty ? references : references.map { absorbingSlash(after: $0, in: word) }
    try word.replace(references, keepingJSON: keepsJSON) { values[$0] ?? [] }
    if !items.isEmpty {
      word.itemParts = zip(references, word.valueParts).compactMap { reference, range in
        items[reference.name].map { Word.ItemPart(range: range, kind: $0) }
      }
    }
    // If the last value ended in an empty variable, add an empty part, so that the checks for empty variables find it.
    if let last = references.last, openEnded.contains(last.name), let end = word.valueParts.last?.upperBound {
      word.valueParts.append(end..<end)
    }
  }

  /// Extends the reference over the next slash if its item ends in one, so that `$tenant/quota` has a single slash.
  private func absorbingSlash(after reference: Word.Reference, in word: Word) -> Word.Reference {
    let (name, place) = reference
    let slash = UInt8(ascii: "/")
    guard items[name] != nil, values[name]?.last == slash, word.bytes[place.upperBound...].first == slash else {
      return reference
    }
    return (name, place.lowerBound..<(place.upperBound + 1))
  }

  /// The variable that a name was probably meant to be.
  func name(similarTo name: String) -> String? { NearMiss.best(for: name, among: values.keys.sorted()) }

  func advice(forUnknown name: String) -> String {
    if getenv(name) != nil { return "to copy the environment variable, start etch with `-v \(name)`" }
    let suggestion = self.name(similarTo: name).map { "did you mean $\($0)? Otherwise, " } ?? ""
    return suggestion + "set the variable with `-v \(name)=VALUE` or `let`"
  }

  /// The variables as environment entries for a system shell line. Omits values that are binary or too long, and throws
  /// if the line uses such a variable.
  func forPrograms(in line: String) throws(ShellError) -> [(String, String)] {
    var environment: [(String, String)] = []
    for (name, value) in values {
      let text = String(validating: value, as: UTF8.self)
      if let text, value.count < Self.environmentValueLimit, !value.contains(0) {
        environment.append((name, text))
      } else if Self.isNamed(name, in: line) {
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
    let others = ["!", "echo", "exit", "fg", "help", "history", "jobs", "pwd", "time"]
    return SystemLine.stateBuiltins.contains(name) || others.contains(name) || findsProgram(name)
  }

  /// True if the line has `$NAME`, `${NAME…}` or `${#NAME}`.
  private static func isNamed(_ name: String, in line: String) -> Bool {
    line.utf8.split(separator: UInt8(ascii: "$"), omittingEmptySubsequences: false).dropFirst().contains { text in
      text.drop { $0 == UInt8(ascii: "{") || $0 == UInt8(ascii: "#") }.prefix(while: Word.isNameCharacter)
        .elementsEqual(name.utf8)
    }
  }
}
