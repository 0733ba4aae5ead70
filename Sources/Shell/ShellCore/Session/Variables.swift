import Essentials
import Platform
import ShellFlags
import ShellLanguage
import ShellOutput

/// The parameters of a script, and the results that `let` has kept.
package struct Variables: Sendable {
  /// Linux refuses to start a program with a longer variable.
  private static let programLimit = 100_000

  package private(set) var values: [String: [UInt8]] = [:]

  /// The names that the command line has given, and no `let` since.
  package private(set) var parameters: Set<String> = []
  /// The variables whose text ends in an empty one, as after `let prefix = echo /tenants/$name`.
  private var openEnded: Set<String> = []
  /// The variables that are credentials, or were computed from one or from keys.
  package private(set) var traced: [String: TracedValue] = [:]
  /// True from the first `let` on, even if that fails. Until then, a `$` in a script is an ordinary character.
  package var areInUse = false

  package init() {}

  package mutating func give(_ value: [UInt8], as name: String) {
    set(name, to: value)
    parameters.insert(name)
  }

  /// - Parameters:
  ///   - revision: kept as `NAME_revision`; nil if the command had none.
  ///   - source: the last word of the command, which may be the value itself.
  ///   - trace: what is known about the value from the command.
  package mutating func keep(
    _ value: [UInt8], revision: Int64?, as name: String, from source: Word? = nil, trace: TracedValue? = nil
  ) {
    if let source, source.bytes == value, source.endsInEmptyVariable(asPrefix: true) {
      openEnded.insert(name)
    } else {
      openEnded.remove(name)
    }
    set(name, to: value, trace: trace)
    parameters.remove(name)
    values["\(name)_revision"] = revision.map { Array("\($0)".utf8) }
  }

  private mutating func set(_ name: String, to value: [UInt8], trace: TracedValue? = nil) {
    values[name] = value
    areInUse = true
    var trace = trace ?? TracedValue(value)
    let own = Secrets.evidence(forVariable: name, holding: Data(value))
    if own != .none { trace = TracedValue(value, evidence: max(own, trace.evidence), sourceKeys: trace.sourceKeys) }
    traced[name] = trace.evidence == .none && trace.sourceKeys.isEmpty ? nil : trace
  }

  /// Marks the names of the secret variables, for a preview of their values.
  package var secretMarks: SecretMarks {
    traced.filter(\.value.isSecret).reduce(into: SecretMarks()) { $0.mark(Array($1.key.utf8), on: $1.value.evidence) }
  }

  /// Those of the ``traced`` values that a line for the system shell uses.
  func tracedValues(namedIn line: String) -> [TracedValue] {
    traced.filter { Self.isNamed($0.key, in: line) }.map(\.value)
  }

  /// Replaces the variables in a word by their values.
  func replace(in word: inout Word, keepingJSON keepsJSON: Bool) throws(ShellError) {
    if !traced.isEmpty { word.tracedValues += word.references.compactMap { traced[$0.name] } }
    var isOpenEnded = false
    try word.replaceVariables(keepingJSON: keepsJSON) { name, word throws(ShellError) in
      isOpenEnded = openEnded.contains(name)
      if let value = values[name] { return value }
      throw unknown(name, in: word)
    }
    if isOpenEnded, let end = word.valueParts.last?.upperBound { word.valueParts.append(end..<end) }
  }

  func advice(forUnknown name: String) -> String {
    NearMiss.best(for: name, among: values.keys.sorted()).map { "did you mean $\($0)?" }
      ?? (getenv(name) == nil
        ? "use `let` to list the variables." : "start etch with `-v \(name)` to import the environment variable.")
  }

  private func unknown(_ name: String, in word: Word) -> ShellError {
    let known = advice(forUnknown: name)
    let keep = word.origin == .hereDocument ? "\\$ or use <<'EOF'" : "`\(Quoting.quoted(word.bytes))`"
    return .badArguments("there is no variable \(name)", remedy: "\(known) For a literal $, write \(keep)", at: word)
  }

  /// The variables for the programs that a line of the system shell starts. One that a program can't be given is left
  /// out, and an error if the line needs it.
  func forPrograms(in line: String) throws(ShellError) -> [(String, String)] {
    var given: [(String, String)] = []
    for (name, value) in values {
      let text = String(validating: value, as: UTF8.self)
      if let text, value.count < Self.programLimit, !value.contains(0) {
        given.append((name, text))
      } else if Self.isNamed(name, in: line) {
        throw ShellError(
          "a program can't be given the variable \(name)",
          plainly: "cannot pass the variable \(name) to an external program",
          cause: value.count < Self.programLimit
            ? "the value contains a NUL byte or is not valid UTF-8"
            : "the value is \(value.count) bytes long, and must be shorter than \(Self.programLimit) bytes",
          remedy: "pass the value through a pipe or a file instead, as in `get KEY | PROGRAM`")
      }
    }
    return given
  }

  /// True if the line has `$NAME` or `${NAME`.
  private static func isNamed(_ name: String, in line: String) -> Bool {
    line.utf8.split(separator: UInt8(ascii: "$"), omittingEmptySubsequences: false).dropFirst().contains { text in
      text.drop { $0 == UInt8(ascii: "{") || $0 == UInt8(ascii: "#") }.prefix(while: Word.isNameCharacter)
        .elementsEqual(name.utf8)
    }
  }
}
