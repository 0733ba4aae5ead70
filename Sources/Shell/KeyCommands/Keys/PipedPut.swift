import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal
import StoredValues
import Synchronization

/// A `put` that takes its value from a pipeline, as in `get K | jq … | put K` or `!PROGRAM | put K`.
struct PipedPut {
  /// Receives the value of the key that the pipeline begins with.
  @TaskLocal static var sourceObserver: Observer<Data>?

  private static let newline = UInt8(ascii: "\n")

  let options: PutOptions
  let invocation: Invocation

  func run() async throws {
    var request = options.requestWithoutValue(for: invocation)
    let old = try await invocation.etcd.pair(request.key).kv
    let (output, source) = try await runPipeline(for: request.key, replacing: old?.value)
    try invocation.refuseRecord(output, of: request.key, printedAs: invocation.inner?.flags.given(GlobalFlags.format))
    request.value = output
    if let old, wentThroughProgram { request.value = try inStoredForm(output, of: old) }
    if let source = source ?? old?.value, let problem = rounding(from: source, to: output) {
      try await confirm(despite: problem)
    }
    if let old, old.lease != 0, options.lease == .none, !invocation.isGiven(PutFlags.lease) {
      request.ignoreLease = true
    }
    // At the prompt, every put asks about such a value by itself.
    if !invocation.isTypedAtPrompt, !invocation[DryRun.flag],
      let problem = await invocation.problem(withValueOf: request)
    {
      try await confirm(despite: problem)
    }

    // Require that the key has not changed while the pipeline ran, unless the user has typed another condition.
    let revision = old?.modRevision ?? 0
    let condition = options.writeCondition ?? .modified(revision)
    guard let refusal = try await options.send(&request, when: condition, for: invocation) else { return }
    if (refusal.current?.modRevision ?? 0) == revision { throw refusal.error }
    throw ShellError(
      "\(invocation.words[0].shown) was changed while the pipeline ran, so nothing was written",
      remedy: "run the line again", status: ExitStatus.conditionFailed)
  }

  private var beginsWithProgram: Bool { invocation.inner?.command.runsSystemLine == true }
  private var wentThroughProgram: Bool { beginsWithProgram || invocation.inner?.redirection != nil }

  /// Returns the pipeline's output, and the value that it has read, if any.
  private func runPipeline(for key: Data, replacing old: Data?) async throws -> (output: Data, source: Data?) {
    let lastRead = Mutex<Data?>(nil)
    let captured: (result: KeptResult, trace: TracedValue)?
    do {
      captured = try await Self.$sourceObserver.withValue(Observer { value in lastRead.withLock { $0 = value } }) {
        try await invocation.captureInner(as: "the pipeline's output")
      }
    } catch let failure as ExitAfterReport {
      throw ShellError(
        "the pipeline failed with status \(failure.status), so nothing was written", status: failure.status)
    }
    guard let (result, trace) = captured else {
      throw invocation.unknownInDryRun("the new value of \(invocation.words[0].shown)")
    }
    let source = lastRead.withLock { $0 }
    let value = Data(result.value)
    if value.isEmpty { throw ShellError("the pipeline's output is empty, so nothing was written") }
    // Reject `null`, because jq prints it for a field that doesn't exist.
    if value.trimmed.elementsEqual("null".utf8) {
      throw ShellError("the pipeline's output is null, so nothing was written", remedy: "check the field's name")
    }
    invocation.traceWrite(of: value, to: key, from: [trace])
    guard wentThroughProgram else { return (value, source) }
    return (self.value(of: Data(result.output), from: source, replacing: old), source)
  }

  static func isBinary(_ data: Data) -> Bool {
    let hasControlBytes = data.contains { $0 < UInt8(ascii: " ") && !"\t\n\r\u{c}\u{1b}".utf8.contains($0) }
    return hasControlBytes || String(validating: data, as: UTF8.self) == nil
  }

  /// Decides about the final newline, which most programs add to any text. Binary output is left as it is.
  private func value(of output: Data, from source: Data?, replacing old: Data?) -> Data {
    if Self.isBinary(output) { return output }
    let newline = Self.newline
    let text = output.last == newline ? output.dropLast() : output
    // `--print-value-only` has added a newline to the value's own. A filter such as `grep` may have dropped it again.
    let hasAddedNewline = invocation.inner?.flags[GetFlags.valueOnly] == true && source?.last == newline
    if hasAddedNewline, text.last == newline { return Data(text) }
    if old?.last == newline { return text + [newline] }
    return text.contains(newline) && (beginsWithProgram || source?.last == newline) ? output : Data(text)
  }

  /// Asks whether to write the value. If nobody can answer, the write needs `--yes`.
  private func confirm(despite problem: String) async throws {
    guard invocation.asksForConfirmation || invocation[Confirmation.yes] else {
      throw ShellError("nothing was written, because \(problem)", remedy: "to write it anyway, use `put --yes`")
    }
    try await invocation.confirm("\(problem); write it anyway?")
  }

  /// Describes the large integers that the pipeline has rounded, as some versions of jq do; nil if there are none.
  private func rounding(from source: Data, to output: Data) -> String? {
    let source = Array(source)
    guard source.hasLongNumber, let old = try? Document(json: source).largeNumbers(), !old.isEmpty,
      let new = try? Document(json: Array(output)).largeNumbers()
    else { return nil }
    // Ignore the numbers' places, because the pipeline may have moved or extracted them.
    let (spellings, values) = (Set(new.map(\.spelling)), Set(new.map(\.value)))
    let integers = old.filter { !$0.spelling.contains(where: ".eE".contains) }
    let rounded = integers.filter { !spellings.contains($0.spelling) && values.contains($0.value) }
    if rounded.isEmpty { return nil }
    let names = rounded.map { $0.path.isEmpty ? "the number" : FieldChange(path: $0.path).name }
    return "the pipeline seems to have rounded \(names.joined(separator: ", "))"
  }

  /// Converts the output to the old value's form, as `edit` does: JSON spacing and Kubernetes encoding.
  private func inStoredForm(_ text: Data, of old: KeyValue) throws(ShellError) -> Data {
    let value = try EditedValue(old.value, of: invocation.words[0], decodes: true)
    do throws(Document.Flaw) {
      return try value.value(afterEdit: text)
    } catch {
      throw ShellError(
        "the pipeline's output cannot replace the value, so nothing was written",
        cause: error.textWithoutContent.escapingControls,
        remedy: "to store it without validation, end the pipeline with `> FILE`, and then run `put KEY < FILE`")
    }
  }
}

extension [UInt8] {
  /// True if 16 digits follow each other, as in every integer from 2^53 on. That is much faster to find than by parsing.
  fileprivate var hasLongNumber: Bool {
    var digitCount = 0
    return contains { byte in
      digitCount = (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) ? digitCount + 1 : 0
      return digitCount == 16
    }
  }
}

extension Document {
  /// The numbers from 2^53 on, where different integers can become the same Double.
  fileprivate func largeNumbers(at path: [FieldChange.Step] = [])
    -> [(path: [FieldChange.Step], spelling: String, value: Double)]
  {
    switch content {
    case .plain(let spelling):
      guard let value = Double(spelling), abs(value) >= 0x1p53 else { return [] }
      return [(path, spelling, value)]
    case .text: return []
    case .list(let items): return items.indices.flatMap { items[$0].largeNumbers(at: path + [.item("\($0)")]) }
    case .map(let members): return members.flatMap { $0.value.largeNumbers(at: path + [.member($0.name)]) }
    }
  }
}
