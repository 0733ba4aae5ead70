import Keyspace
import ShellLanguage
import ShellSyntax

/// The values of a command's `$(…)`, by their positions among its substitutions.
///
/// Binding can't wait for a command, so it happens twice. The first time, a placeholder stands for each result.
struct SubstitutionResults {
  /// Nil until the commands have run.
  var values: [Int: InsertedValue]?
  /// The commands that must run, from left to right. One in a default that isn't used is left out.
  fileprivate(set) var needed: [Int] = []
}

/// Computes the values of a word's `$(…)`, `${NAME:-…}` and `$((…))`. Its errors show no value, since any may be secret.
struct ExpansionEvaluator {
  private let variables: Variables
  private(set) var results: SubstitutionResults
  /// True if a value is made up, so that only the real run can tell whether an expansion fails.
  private(set) var isSample: Bool
  private let word: Word
  /// The variable whose absence has caused an error. Whether a message may name it depends on the command.
  private(set) var unsetName: String?

  init(_ variables: Variables, _ results: SubstitutionResults, isSample: Bool, at word: Word) {
    self.variables = variables
    self.results = results
    self.isSample = isSample || variables.hasPlaceholders
    self.word = word
  }

  mutating func insertions(of trees: [Expansion], in word: Word) throws(ShellError) -> [Word.Insertion] {
    var insertions: [Word.Insertion] = []
    var size = 0
    for (place, tree) in zip(word.expansions, trees) {
      let value = try value(of: tree)
      size += value.bytes.count
      try word.checkSize(size)
      var name: String?
      if case .parameter(let variable, _, _, _) = tree, variables.value(of: variable)?.bytes == value.bytes {
        name = variable
      }
      insertions.append(.init(value, of: name, at: place.range))
    }
    return insertions
  }

  private mutating func value(of tree: Expansion) throws(ShellError) -> InsertedValue {
    switch tree {
    case .command(let index):
      if let value = results.values?[index] { return value }
      results.needed.append(index)
      isSample = true
      return .placeholder
    case .arithmetic(let steps): return try compute(steps)
    case .parameter(let name, let modifier, let operand, let trees):
      let value = variables.hasFailed(name) ? try self.value(of: name) : variables.value(of: name)
      switch modifier {
      case .defaultIfEmpty, .defaultIfUnset:
        if let value, modifier == .defaultIfUnset || !value.bytes.isEmpty { return value }
        var fallback = InsertedValue(try expanded(operand, with: trees))
        fallback.trace = Variables.trace(of: fallback, in: name)  // The default of a password is one too.
        return fallback
      case .required:
        if let value, !value.bytes.isEmpty { return value }
        let message = operand.bytes.isEmpty ? "the variable is empty or not set" : operand.text
        throw .badArguments("\(name): \(message)", at: word)
      case .shortestPrefix, .longestPrefix, .shortestSuffix, .longestSuffix:
        let whole = try self.value(of: name)
        let pattern = try expanded(operand, with: trees)
        return try trimming(whole, of: name, by: pattern, modifier)
      }
    }
  }

  private mutating func expanded(_ operand: Word, with trees: [Expansion]) throws(ShellError) -> Word {
    var insertions = try insertions(of: trees, in: operand)
    for (name, place) in operand.references { insertions.append(.init(try value(of: name), of: name, at: place)) }
    var result = operand
    try result.insert(insertions.sorted { $0.place.lowerBound < $1.place.lowerBound })
    return result
  }

  private mutating func value(of name: String) throws(ShellError) -> InsertedValue {
    if let value = variables.value(of: name) { return value }
    unsetName = name
    throw .badArguments("a variable is not set", at: word)
  }

  // MARK: Prefixes and suffixes

  private func trimming(_ whole: InsertedValue, of name: String, by pattern: Word, _ modifier: Expansion.Modifier)
    throws(ShellError) -> InsertedValue
  {
    let isSuffix = modifier == .shortestSuffix || modifier == .longestSuffix
    let count = AffixPattern(pattern, isSuffix: isSuffix)
      .length(in: whole.bytes, isLongest: modifier == .longestPrefix || modifier == .longestSuffix)
    if count == 0 { return whole }
    let rest = Array(isSuffix ? whole.bytes.dropLast(count) : whole.bytes.dropFirst(count))
    if whole.item == .directory, rest.isEmpty {
      throw .badArguments(
        "$\(name) is a listed directory, which ends in /, so nothing would be left of it",
        remedy: "for its last name, write $(basename \"$\(name)\")", at: word)
    }
    var value = InsertedValue(rest, trace: whole.trace?.part(rest))
    if whole.flaw != .null || rest.contains("null".utf8) { value.flaw = whole.flaw }
    // `/t/$name` without a name becomes `/t`, as if only the name had lost its own slash.
    if isSuffix, count == 1, whole.bytes.last == DirectoryPath.separator, whole.gaps.last == whole.bytes.count {
      value.flaw = .lostSegment
    }
    let start = isSuffix ? 0 : count
    value.gaps = whole.gaps.map { $0 - start }.filter { (0...rest.count).contains($0) }
    guard let kind = whole.item else { return value }
    let endsInSlash = rest.last == DirectoryPath.separator
    // The beginning of a listed name is a full name too. Its end keeps only the final slash.
    if isSuffix, kind.isFullName {
      value.item = endsInSlash ? .directory : .key
    } else if endsInSlash {
      value.item = kind == .directory || kind == .directoryEnd ? .directoryEnd : .text
    }
    return value
  }

  // MARK: Arithmetic

  private mutating func compute(_ steps: [ArithmeticStep]) throws(ShellError) -> InsertedValue {
    var operands: [InsertedValue] = []
    for step in steps {
      if case .variable(let name) = step { operands.append(try value(of: name)) }
      if case .expansion(let tree) = step { operands.append(try value(of: tree)) }
    }
    if isSample { return .placeholder }
    let text = Array("\(try result(of: steps, with: operands[...]))".utf8)
    return InsertedValue(text, trace: ValueTrace.combining(operands.compactMap(\.trace), into: text))
  }

  private func result(of steps: [ArithmeticStep], with operands: ArraySlice<InsertedValue>) throws(ShellError) -> Int64
  {
    var operands = operands
    var stack: [Int64] = []
    for step in steps {
      switch step {
      case .number(let number): stack.append(number)
      case .variable(let name): stack.append(try integer(operands.removeFirst(), named: "the value of \(name)"))
      case .expansion: stack.append(try integer(operands.removeFirst(), named: "an operand"))
      case .negate: stack.append(try applying(.subtract, to: 0, stack.removeLast()))
      case .add, .subtract, .multiply, .divide, .remainder:
        let right = stack.removeLast()
        stack.append(try applying(step, to: stack.removeLast(), right))
      }
    }
    return stack[0]
  }

  private func integer(_ value: InsertedValue, named subject: String) throws(ShellError) -> Int64 {
    if let number = Int64(shellInteger: value.bytes.trimmed) { return number }
    guard !value.bytes.isEmpty else {
      throw .badArguments("\(subject) in $((…)) is empty", remedy: "give it a default, as in ${NAME:-0}", at: word)
    }
    throw .badArguments(
      "\(subject) in $((…)) is not a decimal integer of 64 bits, or has a leading zero", at: word)
  }

  private func applying(_ sign: ArithmeticStep, to left: Int64, _ right: Int64) throws(ShellError) -> Int64 {
    let (result, hasFailed) =
      switch sign {
      case .add: left.addingReportingOverflow(right)
      case .subtract: left.subtractingReportingOverflow(right)
      case .multiply: left.multipliedReportingOverflow(by: right)
      case .divide: left.dividedReportingOverflow(by: right)
      default: left.remainderReportingOverflow(dividingBy: right)
      }
    guard hasFailed else { return result }
    throw .badArguments(right == 0 ? "$((…)) divides by zero" : "the result of $((…)) exceeds 64 bits", at: word)
  }
}
