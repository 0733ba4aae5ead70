import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// A comparison in a transaction, as etcdctl writes it: `mod("/app/port") > "3"`.
///
///     version, ver      create, c     mod, m         numbers
///     value, val                                     any bytes
///     lease                                          a lease ID in hexadecimal
///
/// Key and value are in double quotes, with Go's escapes. On the command line, where words have their own quotes, it is
/// `mod(/app/port) > 3`.
package struct Comparison {
  private(set) var compare: Compare
  private var quantity: Quantity?
  /// True for `>=` and `<=`, which only a ``Quantity`` has.
  private var includesEqual = false
  /// The value without its quotes, if they are compared too.
  private var unquotedValue: Data?

  /// The targets that the client decides, because etcd compares values as bytes, and can't compare counts.
  package enum Quantity: String, CaseIterable {
    case number, count

    /// A transaction can't ensure that a count stays the same.
    init?(_ target: String, isAssertion: Bool) {
      guard let quantity = Self(rawValue: target), isAssertion || quantity == .number else { return nil }
      self = quantity
    }
  }

  package static let targets = ["version", "create", "mod", "value", "lease"]
  package static let signs = ["=", "!=", "<", ">"]

  package static func isSign(_ byte: UInt8) -> Bool { "=!<>".utf8.contains(byte) }

  /// - Parameter viewpoint: supplies the current directory, against which a relative key is resolved.
  init(_ compare: Compare, from viewpoint: Viewpoint) {
    self.compare = compare
    self.compare.key = Data(viewpoint.key(Array(compare.key)))
  }

  init(_ words: ArraySlice<Word>, for invocation: Invocation, isAssertion: Bool) async throws {
    try self.init(words, from: invocation.viewpoint, isAssertion: isAssertion)
    try await check(words, for: invocation)
  }

  private init(_ words: ArraySlice<Word>, from viewpoint: Viewpoint, isAssertion: Bool) throws(ShellError) {
    let typed = try TypedComparison(words)
    let quantity = Quantity(typed.target, isAssertion: isAssertion)
    let includesEqual = quantity != nil && [">=", "<="].contains(typed.sign)
    // etcd has neither quantities nor `>=`, so they are kept beside the nearest comparison that it has.
    let target = quantity == nil ? typed.target : "value"
    let sign = includesEqual ? String(typed.sign.prefix(1)) : typed.sign
    let compare = try Self.compare(typed, target: target, sign: sign, at: words.first)
    self.init(compare, from: typed.hasListedKey ? Viewpoint() : viewpoint)
    self.quantity = quantity
    self.includesEqual = includesEqual
    if compare.target == .value { unquotedValue = typed.unquotedValue.map { Data($0) } }
    if quantity != nil, Self.number(compare.value) == nil {
      throw ShellError.badArguments("\(Quoting.shown(Array(compare.value))) is not a number", at: words.last)
    }
  }

  /// Throws if the comparison is malformed whatever its variables hold.
  static func checkForm(of words: ArraySlice<Word>, isAssertion: Bool) throws(ShellError) {
    guard let first = words.first, words.contains(where: { !$0.valueParts.isEmpty }) else {
      if isAssertion, try ClusterComparison(words) != nil { return }
      _ = try Comparison(words, from: Viewpoint(), isAssertion: isAssertion)
      return
    }
    // A variable may supply any other part, so check only a target that was typed.
    guard let typed = try? TypedComparison(words),
      first.valueParts.allSatisfy({ $0.lowerBound > typed.target.utf8.count }),
      Quantity(typed.target, isAssertion: isAssertion) == nil, !isAssertion || typed.target != "cluster"
    else { return }
    do throws(ShellError) {
      // The rest is not quoted, because a check only makes up the values of the variables.
      _ = try compare(typed.target, typed.key, "=", Array("1".utf8), in: "\(typed.target)(…)")
    } catch {
      throw ShellError(error.message, remedy: error.remedy, at: first)
    }
  }

  private func check(_ words: ArraySlice<Word>, for invocation: Invocation) async throws {
    if compare.target == .value, quantity != .count {
      // A key that is compared with a secret variable is treated as secret too.
      let value = compare.value
      let variables = words.flatMap { VariableUses(in: $0).variables(in: value) }
      invocation.traceComparison(of: compare.key, with: value, from: variables)
    }
    invocation.noteLiteralQuotes(in: words)
    if quantity == .count {
      try await checkDirectory(in: words[words.startIndex], for: invocation)
    } else if let key = keyAsTyped(in: words[words.startIndex]) {
      try await invocation.refuseSeveralKeys(inComparison: key)
    }
    try await invocation.checkSlash(of: compare.key, inComparison: words[words.startIndex])
  }

  /// Throws if `count(…)` would be 0 only because it doesn't name a directory.
  private func checkDirectory(in word: Word, for invocation: Invocation) async throws {
    func refusal(_ problem: String, remedy: String) -> ShellError {
      .badArguments("count needs a directory, but \(problem)", remedy: remedy, at: word)
    }
    let name = Quoting.quoted(compare.key)
    if word.bytes.contains("()".utf8) {
      throw refusal("the name is empty", remedy: "name one; to count all keys, use `get --prefix '' --count-only`")
    }
    // A system shell needs quotes around a pattern too, so they don't show that the wildcards are meant literally.
    var isPattern = keyAsTyped(in: word)?.hasActiveWildcard == true
    let pattern = KeyPattern(wholeKey: Array(compare.key))
    if !isPattern, pattern.hasWildcards, word.valueParts.isEmpty,
      try await invocation.etcd.isDirectoryEmpty(compare.key)
    {
      let request = RangeRequest(KeyRange(prefix: pattern.head), at: 0) { $0.countOnly = true }
      isPattern = try await invocation.etcd.range(request).count > 0
    }
    if isPattern {
      throw refusal("\(name) is a pattern", remedy: "name a directory, as in `count(/services/api/) >= 1`")
    }
    if word.valueParts.contains(where: { $0.isEmpty && "(/".utf8.contains(word.bytes[..<$0.lowerBound].last ?? 0) }) {
      throw refusal("a variable is empty", remedy: "check the `let` command or -v flag that sets the variable")
    }
    let directory = DirectoryPath.prefix(of: compare.key)
    func hasKeys(in range: KeyRange) async -> Bool {  // False also if the user may not read the range.
      let request = RangeRequest(range, at: invocation.viewpoint.revision) { $0.countOnly = true }
      return (try? await invocation.etcd.range(request).count).map { $0 > 0 } ?? false
    }
    // The count itself reports a failure, and `--within` retries that.
    let isEmpty = try? await invocation.etcd.isDirectoryEmpty(directory, at: invocation.viewpoint.revision)
    guard isEmpty == true else { return }
    if directory != compare.key, await hasKeys(in: KeyRange(prefix: compare.key)) {
      if await hasKeys(in: KeyRange(key: compare.key)) {
        throw refusal("\(name) is a key", remedy: "use `version(KEY) > 0` for a key, or add a slash for the directory")
      }
      throw refusal(
        "\(name) is only the start of other names",
        remedy: "add a slash for the empty directory, or count those keys with `get --prefix PREFIX --count-only`")
    }
    let hasSlash = compare.key.first == DirectoryPath.separator
    let other = hasSlash ? Data(compare.key.dropFirst()) : [DirectoryPath.separator] + compare.key
    guard await hasKeys(in: KeyRange(prefix: other)) else { return }
    let verb = hasSlash ? "remove" : "add"
    let correction = other.isEmpty ? "" : "\(verb) the slash, or "  // `count()` is refused too.
    throw ShellError.badArguments(
      "\(Quoting.quoted(directory)) is empty, but there are such keys \(hasSlash ? "without" : "with") a leading slash",
      remedy: "\(correction)count any prefix with `get --prefix PREFIX --count-only`",
      at: word)
  }

  /// The read whose response decides the comparison.
  func request(at revision: Int64) -> RangeRequest {
    guard quantity == .count else { return RangeRequest(KeyRange(key: compare.key), at: revision) { _ in } }
    return RangeRequest(KeyRange(prefix: DirectoryPath.prefix(of: compare.key)), at: revision) { $0.countOnly = true }
  }

  /// The key in the response to ``request(at:)``. A count is given as the value of a key.
  func subject(in response: RangeResponse) -> KeyValue? {
    quantity == .count ? KeyValue(compare.key, Data("\(response.count)".utf8)) : response.kvs.first
  }

  /// The key with its unquoted wildcards and final slash; nil if the name has quotes, or neither of the two.
  private func keyAsTyped(in word: Word) -> Word? {
    guard word.hasActiveWildcard || compare.key.last == DirectoryPath.separator, !word.isFromCommandLine,
      word.quotedSource?.prefix(while: { $0 != UInt8(ascii: ")") }).contains(where: "'\"\\".utf8.contains) != true,
      let end = word.bytes.firstIndex(of: UInt8(ascii: ")"))
    else { return nil }
    var key = word
    key.rewrite(to: Array(word.bytes[..<end]))
    let endsInVariable = key.valueParts.contains { $0.contains(end - 1) }
    key.rewrite(to: Array(compare.key))
    key.endsBare = !endsInVariable
    return key
  }

  func holds(for found: KeyValue?) -> Bool {
    quantity == nil ? compare.holds(for: found) : holdsForNumbers(found) ?? false
  }

  var hasQuantity: Bool { quantity != nil }

  /// True for `value(KEY) < 3`.
  private var ordersNumberAsBytes: Bool {
    !hasQuantity && compare.target == .value && [.less, .greater].contains(compare.result)
      && Self.number(compare.value) != nil
  }

  /// True if the key's value shows whether the comparison asks what the user meant.
  var mayBeMisread: Bool { ordersNumberAsBytes || unquotedValue != nil }

  /// True if the stored value differs from the expected one only by its quotes.
  func differsOnlyByQuotes(from found: KeyValue?) -> Bool { found != nil && found?.value == unquotedValue }

  /// True for `number(KEY)` of a key whose value is some other text.
  func lacksNumber(in found: KeyValue?) -> Bool { hasQuantity && found != nil && holdsForNumbers(found) == nil }

  /// True if both sides are numbers that sort differently as bytes, like 10 and 9.
  func misordersNumbers(in found: KeyValue?) -> Bool {
    guard ordersNumberAsBytes, let numericResult = holdsForNumbers(found) else { return false }
    return numericResult != holds(for: found)
  }

  /// Compares both sides as numbers; nil if either is not a number.
  private func holdsForNumbers(_ found: KeyValue?) -> Bool? {
    guard let actual = found.flatMap({ Self.number($0.value) }), let expected = Self.number(compare.value) else {
      return nil
    }
    var order = Compare.CompareResult.equal
    if actual < expected { order = .less }
    if actual > expected { order = .greater }
    if includesEqual, order == .equal { return true }
    return compare.result == .notEqual ? order != .equal : order == compare.result
  }

  /// Parses a number as a pair to compare. The integer breaks ties between large numbers that are equal as `Double`.
  private static func number(_ value: Data) -> (Double, Int64)? {
    let text = String(decoding: value.trimmed, as: UTF8.self)
    guard let number = Double(text), number.isFinite else { return nil }
    return (number, Int64(text) ?? Int64(exactly: number.rounded(.towardZero)) ?? 0)
  }

  /// The comparison as text, such as `mod(/app/port) > 3`.
  func text(under policy: SecretPolicy) -> String {
    let expected = KeyValue.with { kv in
      kv.value = compare.value
      kv.lease = compare.lease
      kv.version = compare.version
      kv.createRevision = compare.createRevision
      kv.modRevision = compare.modRevision
    }
    let (subject, value) = field(of: expected, under: policy)
    let signs: [Compare.CompareResult: String] = [.notEqual: "!=", .less: "<", .greater: ">"]
    return "\(subject) \(signs[compare.result] ?? "=")\(includesEqual ? "=" : "") \(value)"
  }

  /// The error for a comparison that doesn't hold. `assert --fails-with` can also match it with secrets unmasked.
  func failure(_ head: String, cause: String, under policy: SecretPolicy, at word: Word? = nil) -> ShellError {
    var error = ShellError(
      "\(head): \(text(under: policy))", cause: cause, status: ExitStatus.conditionFailed, at: word
    ).asNo
    error.otherWordings = ["\(head): \(text(under: SecretPolicy(showsSecrets: true)))"]
    return error
  }

  /// Describes the key's actual state, such as `mod(/app/port) is 2`.
  func fact(about found: KeyValue?, under policy: SecretPolicy) -> String {
    guard let found else { return "there is no key \(Quoting.quoted(compare.key))" }
    let (subject, value) = field(of: found, under: policy)
    return "\(subject) is \(value)"
  }

  private func field(of kv: KeyValue, under policy: SecretPolicy) -> (subject: String, value: String) {
    let key = Quoting.quoted(compare.key)
    let valueTarget = quantity?.rawValue ?? "value"
    return switch compare.target {
    case .value where quantity == .count: ("count(\(key))", Quoting.quoted(kv.value))
    case .value where policy.hidesInError(kv.value, named: compare.key): ("\(valueTarget)(\(key))", Secrets.mask)
    case .value where kv.value.count > 200: ("\(valueTarget)(\(key))", Quoting.shown(Array(kv.value)))  // Truncated.
    case .value: ("\(valueTarget)(\(key))", Quoting.quoted(policy.abbreviatedInError(kv.value, named: compare.key)))
    case .create: ("create(\(key))", "\(kv.createRevision)")
    case .mod: ("mod(\(key))", "\(kv.modRevision)")
    case .lease: ("lease(\(key))", leaseText(kv.lease))
    default: ("version(\(key))", "\(kv.version)")
    }
  }

  /// The comparison with another target and sign than were typed.
  static func compare(_ typed: TypedComparison, target: String, sign: String, at word: Word?)
    throws(ShellError) -> Compare
  {
    do throws(ShellError) {
      return try compare(target, typed.key, sign, typed.value, in: typed.line)
    } catch {
      throw ShellError(error.message, remedy: error.remedy, at: word)
    }
  }

  /// Reads a comparison in etcdctl's quoted form. `fill` replaces the variables in the key and the value.
  static func parse(
    _ line: [UInt8], takesVariables: Bool = false, filling fill: (Word) throws(ShellError) -> Word = { $0 }
  ) throws(ShellError) -> Compare {
    let bytes = Array(line.trimmed)
    let line = String(decoding: bytes, as: UTF8.self)
    func malformed(_ remedy: String = #"use the form `mod("KEY") = "3"`"#) -> ShellError {
      ShellError("malformed comparison: \(line)", remedy: remedy)
    }
    if OneLineTransaction.requests.contains(where: { line.hasPrefix("\($0) ") }) {
      throw malformed("the comparisons come first; if there are none, begin with an empty line")
    }
    guard let parenthesis = bytes.firstIndex(of: UInt8(ascii: "(")) else { throw malformed() }
    let target = String(decoding: bytes[..<parenthesis], as: UTF8.self)

    func skipBlanks(_ position: Int) -> Int {
      bytes[position...].firstIndex { !RequestLine.isBlank($0) } ?? bytes.count
    }
    func string(at start: Int) throws(ShellError) -> ([UInt8], end: Int) {
      let (word, end) = try GoString.word(in: bytes, from: start, takesVariables: takesVariables)
      return (try fill(word).bytes, end)
    }
    var position = skipBlanks(parenthesis + 1)
    guard position < bytes.count, bytes[position] == UInt8(ascii: "\"") else {
      throw malformed("put the key in double quotes")
    }
    let key: [UInt8]
    (key, position) = try string(at: position)
    guard position < bytes.count, bytes[position] == UInt8(ascii: ")") else { throw malformed() }

    position = skipBlanks(position + 1)
    let operatorEnd =
      bytes[position...].firstIndex { RequestLine.isBlank($0) || $0 == UInt8(ascii: "\"") } ?? bytes.count
    let sign = String(decoding: bytes[position..<operatorEnd], as: UTF8.self)
    position = skipBlanks(operatorEnd)
    guard position < bytes.count, bytes[position] == UInt8(ascii: "\"") else {
      throw malformed("put the value in double quotes")
    }
    let value: [UInt8]
    (value, position) = try string(at: position)
    guard skipBlanks(position) == bytes.count else { throw malformed("remove the text after the value") }
    return try compare(target, key, sign, value, in: line)
  }

  private static func compare(
    _ target: String, _ key: [UInt8], _ sign: String, _ value: [UInt8], in line: @autoclosure () -> String
  ) throws(ShellError) -> Compare {
    var compare = Compare()
    compare.key = Data(key)
    switch sign {
    case "=", "==": compare.result = .equal
    case "!=": compare.result = .notEqual
    case ">": compare.result = .greater
    case "<": compare.result = .less
    default:
      throw ShellError(
        "malformed comparison: \(line())",
        remedy: "use one of the operators =, !=, < and >; number(KEY) and count(DIR/) also take >= and <=")
    }
    func number() throws(ShellError) -> Int64 {
      let text = String(decoding: value, as: UTF8.self)
      guard let number = Int64(text) else {
        throw ShellError(
          "invalid txn compare request: \(line())", remedy: "the value in a `\(target)` comparison must be a number")
      }
      return number
    }
    switch target {
    case "ver", "version":
      compare.target = .version
      compare.version = try number()
    case "c", "create":
      compare.target = .create
      compare.createRevision = try number()
    case "m", "mod":
      compare.target = .mod
      compare.modRevision = try number()
    case "val", "value":
      compare.target = .value
      compare.value = Data(value)
    case "lease":
      guard let id = Numbers.hexID(String(decoding: value, as: UTF8.self)) else {
        throw ShellError(
          "invalid txn compare request: \(line())", remedy: "the value in a `lease` comparison must be a lease ID")
      }
      compare.target = .lease
      compare.lease = id
    default:
      throw ShellError(
        "malformed comparison: \(line()) (unknown target \(target))",
        remedy: "the comparison target must be `version`, `create`, `mod`, `value` or `lease`"
          + (["number": "; only `assert` and `txn if` have `number`", "count": "; only `assert` has `count`"][target]
            ?? ""))
    }
    return compare
  }
}
