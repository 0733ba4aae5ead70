import Essentials
import EtcdAPI
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage

/// Reads the lines of a transaction that follow the command.
struct TransactionReader {
  let invocation: Invocation
  private let input: any LineInput
  /// The first parse error. It is thrown after all parts are read, so that the remaining lines don't run as commands.
  private(set) var failure: ShellError?

  /// True if `$NAME` in the lines is a variable. That holds for typed lines, a script's lines and a here-document, but
  /// not for a data file or after `<<'EOF'`.
  private let takesVariables: Bool

  /// - Parameter document: the here-document with the lines; nil if they follow the command.
  init(invocation: Invocation, document: Word?) {
    let session = invocation.session
    self.invocation = invocation
    if let document {
      input = ScriptReader(name: "here-document", text: document.bytes, line: document.line + 1)
      takesVariables = document.template != nil
    } else {
      input = session.input
      takesVariables = input.scriptName != nil || (input.person != nil && input.isTyped)
    }
  }

  /// - Parameter request: the words before this one.
  private func filled(_ word: Word, after request: [Word]) throws(ShellError) -> Word {
    var word = word
    word.line = input.lineNumber
    return try invocation.session.expandingVariables(in: word, after: request)
  }

  /// Throws if anything but comments follows the third part, because it would never run.
  func refuseFourthPart() async throws {
    while let line = try await input.nextLine(prompt: "") {
      if line.trimmed.isEmpty || line.trimmed.first == UInt8(ascii: "#") { continue }
      throw ShellError(
        "a transaction has only three parts, and this line begins a fourth",
        remedy:
          "remove the extra empty line; empty lines separate the comparisons, success requests and failure requests",
        status: ExitStatus.invalidInput, at: Word([], line: input.lineNumber))
    }
  }

  /// Parses the lines up to the next empty line. If `isLast` is true, the end of a file also ends the part, since the
  /// last empty line is often omitted.
  mutating func part<Element>(
    _ heading: String, isLast: Bool = false, _ parse: ([UInt8], TransactionReader) async throws -> Element
  ) async throws -> [Element] {
    let mode = invocation.session.mode
    if invocation[Command.interactive], mode != .prompt { invocation.announce(heading) }
    var elements: [Element] = []
    // True after a typed line failed to parse. The user must then retype it before ending the part, or else the
    // requests might run without a comparison that guards them.
    var needsReplacement = false
    var meter = InputMeter("the transaction")  // Limits the memory that the lines may take.
    while true {
      guard let line = try await input.nextLine(prompt: heading + " ") else {
        if isLast, failure == nil, !input.isTyped { return elements }
        throw failure
          ?? ShellError(
            "the input ended in the \"\(heading)\" part of the transaction",
            remedy: "end each of the three parts (comparisons, success requests, failure requests) with an empty line",
            status: ExitStatus.invalidInput)
      }
      if line.trimmed.isEmpty {
        if !needsReplacement { return elements }
        invocation.console.writeErrorLine("try again, or press Ctrl-C:")
        continue
      }
      if failure != nil || line.trimmed.first == UInt8(ascii: "#") { continue }
      try meter.add(text: line.count)
      try meter.addItem()
      do {
        elements.append(try await parse(line, self))
        needsReplacement = false
      } catch {
        var error = withoutSecrets(ShellError(any: error), in: line)
        error.status = ExitStatus.invalidInput
        error.line = input.lineNumber
        error.column = error.column ?? 1
        if mode == .oneShot {
          // Add the line number, because a one-shot command's errors don't start with a position as a script's do.
          error.cause = error.cause ?? "in line \(input.lineNumber) of the transaction"
          throw error
        }
        guard input.isTyped else {
          // At the prompt, the remaining pasted lines are discarded with the command, so it is safe to fail at once.
          if input.person != nil { throw error }
          failure = error
          continue
        }
        needsReplacement = true
        let text = invocation.session.describe(error, isEtcdctlLine: invocation.context.isForEtcdctl)
        invocation.console.writeErrorLine("Error: \(text)\ntry again, or press Ctrl-C:")
      }
    }
  }

  /// Drops the quoted line from an error if it has a secret. A line that can't be parsed can't be masked in part.
  private func withoutSecrets(_ error: ShellError, in line: [UInt8]) -> ShellError {
    let text = String(decoding: line.trimmed, as: UTF8.self)
    var finder = invocation.session.secretFinder
    finder.showsValues = invocation.showsSecrets
    guard invocation.session.program == .etch, finder.holdsSecret("txn \(text)") else { return error }
    return error.rewording { $0.replacing(": \(text)", with: "") }
  }

  func comparison(_ line: [UInt8]) throws(ShellError) -> Compare {
    var words = [Word("put")]  // The key and the value are as secret as those of a `put`.
    let typed = try Comparison.parse(line, takesVariables: takesVariables) { word throws(ShellError) in
      let expanded = try filled(word, after: words)
      words.append(expanded)
      return expanded
    }
    let isFullName = words[1].hasListedName(at: 0)
    let compare = Comparison(typed, from: isFullName ? Viewpoint() : invocation.viewpoint).compare
    if compare.target == .value {  // A key that is compared with a secret variable is treated as secret too.
      invocation.traceComparison(of: compare.key, with: compare.value, from: words.last?.tracedValues ?? [])
    }
    return compare
  }

  func request(_ line: [UInt8]) async throws -> RequestOp {
    var words: [Word] = []
    for word in try RequestLine(line, takesVariables: takesVariables).words() {
      words.append(try filled(word, after: words))
    }
    do {
      return try await request(words, in: String(decoding: line.trimmed, as: UTF8.self))
    } catch {
      throw invocation.secretMask(for: words).applied(to: error)
    }
  }

  /// Parses a `put`, `get` or `del` with its flags, as if it were a command. Errors quote `line`, by default the words.
  func request(_ words: [Word], in line: String? = nil) async throws -> RequestOp {
    let line = line ?? words.map(\.shown).joined(separator: " ")
    guard words.count >= 2 else { throw ShellError("invalid txn request: \(line)", at: words.first) }
    guard OneLineTransaction.requests.contains(words[0].text) else {
      throw ShellError(
        "invalid txn request: \(line)", remedy: "a transaction can contain only put, get and del", at: words[0])
    }
    let parsed = try invocation.session.table.parse(words, globals: [])
    let nested = try await invocation.nested(parsed)
    guard nested.filter.isEmpty else {
      throw ShellError("a pattern or --exclude cannot be part of a transaction", remedy: "use --prefix", at: words[1])
    }
    var operation = RequestOp()
    try Guards(of: invocation.session).checkKeys(of: parsed, mayWrite: parsed.effects.writes)
    switch words[0].text {
    case "put":
      guard nested.words.count == 2 || nested[PutFlags.ignoresValue] else {
        throw ShellError("invalid txn request: \(line)", remedy: "put needs a key and a value", at: words[0])
      }
      for flag in PutFlags.notInTransactions where nested.isGiven(flag) {
        throw ShellError("put --\(flag.name) cannot be part of a transaction", at: nested.word(of: flag))
      }
      operation.requestPut = try await PutOptions(nested).request(for: nested)
    case "get": operation.requestRange = try GetOptions(nested).request(for: nested)
    default:
      let options = try DeleteOptions(nested)
      if options.isRangeImplied { try nested.warnOfImpliedRange() }
      operation.requestDeleteRange = options.request(for: nested)
    }
    return operation
  }
}
