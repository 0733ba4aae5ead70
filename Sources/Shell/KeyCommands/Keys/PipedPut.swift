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

/// A `put` that takes its value from a pipeline, as in `get K | jq … | put K`.
struct PipedPut {
  let options: PutOptions
  let invocation: Invocation

  func run() async throws {
    var request = options.requestWithoutValue(for: invocation)
    let old = try await invocation.etcd.pair(request.key).kv
    guard let output = try await runPipeline(for: request.key) else { return }
    request.value = output
    if let old {
      let wentThroughProgram = invocation.inner?.redirection != nil
      if wentThroughProgram { request.value = try inStoredForm(output, of: old) }
      if let problem = rounding(from: old, to: request.value) { try await confirm(despite: problem) }
      if old.lease != 0, options.lease == .none { request.ignoreLease = true }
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

  /// Returns the pipeline's output; nil if a dry run has skipped its programs.
  private func runPipeline(for key: Data) async throws -> Data? {
    let session = invocation.session
    let result = KeptResult(errors: session.console)
    let output = Console(sink: result, to: .redirection())
    let trace = ValueTrace(for: invocation)  // Finds out whether the output contains secrets.
    let skippedCountBefore = session.script.skippedSteps.count
    do {
      try await invocation.runInner(on: output, tracedBy: trace)
    } catch let failure as ExitAfterReport {
      throw ShellError(
        "the pipeline failed with status \(failure.status), so nothing was written", status: failure.status)
    }
    if session.script.skippedSteps.count != skippedCountBefore {
      let advice = session.settings.writes.runsKeptPrograms ? "" : "; pass --run-let to run the program"
      invocation.inform("the dry run cannot show the new value of \(invocation.words[0].shown)\(advice)")
      return nil
    }
    output.flush()
    let value = Data(result.value)
    guard !value.isEmpty, !result.isFull else {
      throw ShellError("the pipeline's output is \(result.isFull ? "too large" : "empty"), so nothing was written")
    }
    // Reject `null`, because jq prints it for a field that doesn't exist.
    if value.trimmed.elementsEqual("null".utf8) {
      throw ShellError("the pipeline's output is null, so nothing was written", remedy: "check the field's name")
    }
    invocation.traceWrite(of: value, to: key, from: [trace.result(result.value)])
    return value
  }

  /// Asks whether to write the value. If nobody can answer, the write needs `--yes`.
  private func confirm(despite problem: String) async throws {
    guard invocation.asksForConfirmation || invocation[Confirmation.yes] else {
      throw ShellError("nothing was written, because \(problem)", remedy: "to write it anyway, use `put --yes`")
    }
    try await invocation.confirm("\(problem); write it anyway?")
  }

  /// Describes the large integers that the pipeline has rounded, as some versions of jq do; nil if there are none.
  private func rounding(from old: KeyValue, to new: Data) -> String? {
    let exactIntegerMax = 0x1p53  // Above 2^53, different integers can become the same Double.
    let rounded = KeyChange(key: old.key, old: old, new: KeyValue(old.key, new, lease: 0)).fields.filter { field in
      guard case .plain(let old) = field.old?.content, case .plain(let new) = field.new?.content,
        let number = Double(old)
      else { return false }
      return abs(number) >= exactIntegerMax && number == Double(new)
    }
    if rounded.isEmpty { return nil }
    return "the pipeline seems to have rounded \(rounded.map(\.name).joined(separator: ", "))"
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
}
