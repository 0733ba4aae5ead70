import ShellLanguage

/// Reads the text of a `$((…))`. Its errors quote nothing of it, because it may have a secret.
struct ArithmeticParser {
  /// Brackets and signs are read recursively.
  private static let depthLimit = 64

  private let word: Word
  private var rest: ArraySlice<UInt8>
  private var expansions: ArraySlice<(place: Word.ExpansionPlace, tree: Expansion)>
  private var steps: [ArithmeticStep] = []

  /// - Parameter expansions: those of the word.
  static func steps(of word: Word, with expansions: [Expansion]) throws(ShellError) -> [ArithmeticStep] {
    var parser = ArithmeticParser(
      word: word, rest: word.bytes[...], expansions: zip(word.expansions, expansions).map { ($0, $1) }[...])
    try parser.readSum(depth: 0)
    guard parser.rest.trimmed.isEmpty else { throw parser.malformed }
    return parser.steps
  }

  private mutating func readSum(depth: Int) throws(ShellError) {
    try readProduct(depth: depth)
    while let sign = try takeSign(among: "+-") {
      try readProduct(depth: depth)
      steps.append(sign == "+" ? .add : .subtract)
    }
  }

  private mutating func readProduct(depth: Int) throws(ShellError) {
    try readFactor(depth: depth)
    while let sign = try takeSign(among: "*/%") {
      try readFactor(depth: depth)
      switch sign {
      case "*": steps.append(.multiply)
      case "/": steps.append(.divide)
      default: steps.append(.remainder)
      }
    }
  }

  private mutating func readFactor(depth: Int) throws(ShellError) {
    guard depth < Self.depthLimit else {
      throw .badArguments("$((…)) cannot be nested more than \(Self.depthLimit) levels deep", at: word)
    }
    switch try takeSign(among: "+-(") {
    case nil: steps.append(try readOperand())
    case "(":
      try readSum(depth: depth + 1)
      guard try takeSign(among: ")") != nil else { throw malformed }
    case let sign:
      try readFactor(depth: depth + 1)
      if sign == "-" { steps.append(.negate) }
    }
  }

  private mutating func readOperand() throws(ShellError) -> ArithmeticStep {
    if let (place, tree) = expansions.first, place.range.lowerBound == rest.startIndex {
      expansions.removeFirst()
      rest = rest[place.range.upperBound...]
      return .expansion(tree)
    }
    let digits = rest.prefix(while: Word.isNameCharacter)
    if !digits.isEmpty, !Word.isVariableName(digits) {
      guard let number = Int64(shellInteger: digits) else {
        throw .badArguments("a number in $((…)) must be a decimal integer of 64 bits, without a leading zero", at: word)
      }
      rest = rest[digits.endIndex...]
      return .number(number)
    }
    let hasDollar = rest.first == UInt8(ascii: "$")
    guard hasDollar || !digits.isEmpty, let (name, end) = Word.variableName(in: rest.dropFirst(hasDollar ? 1 : 0))
    else { throw malformed }
    rest = rest[end...]
    return .variable(name)
  }

  private mutating func takeSign(among signs: String) throws(ShellError) -> Unicode.Scalar? {
    rest = rest.drop(while: RequestLine.isBlank)
    // In Bash, these change a variable.
    if rest.starts(with: "++".utf8) || rest.starts(with: "--".utf8) { throw malformed }
    guard let sign = rest.first, signs.utf8.contains(sign) else { return nil }
    rest.removeFirst()
    return Unicode.Scalar(sign)
  }

  private var malformed: ShellError {
    .badArguments(
      "$((…)) takes only integers and variables, with + - * / % and brackets",
      remedy: "for example, `n=$((n + 1))`; for other arithmetic, use a program such as jq", at: word)
  }
}
