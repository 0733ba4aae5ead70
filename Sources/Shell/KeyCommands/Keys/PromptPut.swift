import StoredValues
import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

/// A `put` that was typed at the prompt. It says what it has changed, and may take its value from a pipeline.
struct PromptPut {
  let options: PutOptions
  let invocation: Invocation

  func run() async throws {
    let endsPipeline = invocation.inner != nil
    guard endsPipeline else { return try await send(try await options.request(for: invocation)) }
    let (request, revision) = try await requestFromPipeline()
    try await send(request, revisionBeforePipeline: revision)
  }

  private func send(_ request: PutRequest, revisionBeforePipeline: Int64? = nil) async throws {
    var request = request
    // The result says what has changed, so it needs the previous value.
    if !invocation[DryRun.flag] { request.prevKv = true }
    // Require that the key has not changed while the pipeline ran, unless the user has typed another condition.
    let condition = options.writeCondition ?? revisionBeforePipeline.map { .modified($0) }
    switch try await invocation.put(request, when: condition, leasedFor: options.timeToLive) {
    case .done(let response): try await show(response, to: request)
    case .refused(let current, let revision):
      if let revisionBeforePipeline, revisionBeforePipeline != (current?.modRevision ?? 0) {
        throw ShellError(
          "\(invocation.words[0].shown) was changed while the pipeline ran, so nothing was written",
          remedy: "run the line again", status: ExitStatus.conditionFailed)
      }
      throw invocation.error(forUnmet: options.condition, current, at: revision)
    case nil: break  // A dry run has shown the change.
    }
  }

  // MARK: A value from a pipeline

  /// Runs the pipeline of `get K | jq … | put K`. Returns the write, and the key's mod revision before the pipeline.
  private func requestFromPipeline() async throws -> (request: PutRequest, revision: Int64) {
    var request = options.requestWithoutValue(for: invocation)
    let old = try await invocation.etcd.pair(request.key).kv
    let result = KeptResult(errors: invocation.session.console)
    let output = Console(sink: result, to: .redirection())
    let trace = ValueTrace(for: invocation)  // Finds out whether the output contains secrets.
    do {
      try await invocation.runInner(on: output, tracedBy: trace)
    } catch let failure as ExitAfterReport {
      throw ShellError(
        "the pipeline failed with status \(failure.status), so nothing was written", status: failure.status)
    }
    output.flush()
    request.value = Data(result.value)
    guard !request.value.isEmpty, !result.isFull else {
      throw ShellError("the pipeline's output is \(result.isFull ? "too large" : "empty"), so nothing was written")
    }
    // Reject `null`, because jq prints it for a field that doesn't exist.
    if request.value.trimmed.elementsEqual("null".utf8) {
      throw ShellError("the pipeline's output is null, so nothing was written", remedy: "check the field's name")
    }
    invocation.traceWrite(of: request.value, to: request.key, from: [trace.result(result.value)])
    guard let old else { return (request, 0) }
    let wentThroughProgram = invocation.inner?.redirection != nil
    if wentThroughProgram { request.value = try inStoredForm(request.value, of: old) }
    try await confirmRounding(in: KeyChange(key: old.key, old: old, new: KeyValue(old.key, request.value, lease: 0)))
    if old.lease != 0, options.lease == .none { request.ignoreLease = true }
    return (request, old.modRevision)
  }

  /// Asks for confirmation if the pipeline has rounded large integers, as some versions of jq do.
  private func confirmRounding(in change: KeyChange) async throws {
    let exactIntegerMax = 0x1p53  // Above 2^53, different integers can become the same Double.
    let rounded = change.fields.filter { field in
      guard case .plain(let old) = field.old?.content, case .plain(let new) = field.new?.content,
        let number = Double(old)
      else { return false }
      return abs(number) >= exactIntegerMax && number == Double(new)
    }
    if rounded.isEmpty { return }
    try await invocation.confirm(
      "the pipeline seems to have rounded \(rounded.map(\.name).joined(separator: ", ")); write it anyway?")
  }

  /// Converts the output to the old value's form, as `edit` does: JSON spacing, Kubernetes encoding and final newline.
  private func inStoredForm(_ text: Data, of old: KeyValue) throws(ShellError) -> Data {
    let newline = UInt8(ascii: "\n")
    let value = try EditedValue(old.value, of: invocation.words[0], decodes: true)
    do throws(Document.Flaw) {
      return try value.value(afterEdit: old.value.last == newline ? text + [newline] : text)
    } catch {
      throw ShellError(
        "the pipeline's output cannot replace the value, so nothing was written",
        cause: error.textWithoutContent.escapingControls,
        remedy: "to store it without validation, end the pipeline with `> FILE`, and then run `put KEY < FILE`")
    }
  }

  // MARK: The result

  private func show(_ response: PutResponse, to request: PutRequest) async throws {
    // Print the plain response for a write-only user, who doesn't get the previous value.
    if invocation.hasWrittenBlindly { return try await invocation.show(.put(response)) }
    let old = response.hasPrevKv ? response.prevKv : nil
    if options.printsPrevious {
      try await invocation.show(.put(response))
    } else if invocation.showsDiffs {
      let new = KeyValue(request.key, request.ignoreValue ? old?.value ?? Data() : request.value)
      let report = if let old { lines(forChangeFrom: old, to: new) } else { [line(forCreated: new)] }
      for text in report { invocation.console.writeRaw(text + "\n") }
    } else {
      var response = response
      response.clearPrevKv()
      try await invocation.show(.put(response))
    }
    if let old, old.lease != 0, options.lease == .none, !request.ignoreLease { informOfDetachment(from: old.lease) }
  }

  /// The line for a new key. It echoes a literal value, which a comment or an operator may have cut short. It omits a
  /// secret, and a value from a variable, which may be secret.
  private func line(forCreated kv: KeyValue) -> String {
    let head = "OK, created \(Quoting.name(kv.key, isKey: true))"
    let isLiteral = invocation.words.count > 1 && invocation.words[1].valueParts.isEmpty
    guard isLiteral, !invocation.secretPolicy.hides(kv.value, named: kv.key) else { return head }
    let preview = ValuePreview.text(of: kv.value, named: kv.key, under: invocation.secretPolicy)
    let isCut = kv.value.count > ValuePreview.length && preview.hasSuffix("…")
    return "\(head) = \(preview)" + (isCut ? " (\(kv.value.count) bytes)" : "")
  }

  private func lines(forChangeFrom old: KeyValue, to new: KeyValue) -> [String] {
    let head = "OK, \(old.value == new.value ? "rewrote" : "changed") \(Quoting.name(new.key, isKey: true))"
    return invocation.maskedLines(of: KeyChange(key: new.key, old: old, new: new), after: head)
  }

  private func informOfDetachment(from lease: Int64) {
    invocation.inform(
      """
      the key will no longer expire, because it was detached from lease \(leaseText(lease)); use --ignore-lease to \
      keep a key's lease
      """)
  }
}
