import StoredValues
import Documents
import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

/// A `put` that was typed at the prompt. It says what it has changed, and may take its value from a pipeline.
struct TypedPut {
  let invocation: Invocation

  /// Returns the write for `get K | jq … | put K`, which holds only if the key is as it was before the pipeline ran.
  func requestFromPipeline() async throws -> (request: PutRequest, revision: Int64) {
    var request = invocation.putRequestWithoutValue()
    let old = try await invocation.etcd.pair(request.key).0
    let result = KeptResult(errors: invocation.session.console)
    let output = Console(sink: result, to: .redirection())
    do {
      try await invocation.runInner(on: output)
    } catch let failure as ExitAfterReport {
      throw ShellError(
        "the pipeline failed with status \(failure.status), so nothing was written", status: failure.status)
    }
    output.flush()
    request.value = Data(result.value)
    if invocation.isInnerResultSecret { invocation.session.script.markSecret(request.key) }
    guard !request.value.isEmpty, !result.isFull else {
      throw ShellError("the pipeline's output is \(result.isFull ? "too large" : "empty"), so nothing was written")
    }
    // jq prints this for a field that doesn't exist.
    if request.value.trimmed.elementsEqual("null".utf8) {
      throw ShellError("the pipeline's output is null, so nothing was written", remedy: "check the field's name")
    }
    guard let old else { return (request, 0) }
    if invocation.inner?.redirection != nil { request.value = try inStoredForm(request.value, of: old) }
    try await confirmRounding(in: KeyChange(key: old.key, old: old, new: KeyValue(old.key, request.value, lease: 0)))
    if old.lease != 0, request.lease == 0, !invocation.isGiven(PutFlags.timeToLive) { request.ignoreLease = true }
    return (request, old.modRevision)
  }

  /// Some versions of jq turn every number into a floating-point one, which changes large IDs.
  private func confirmRounding(in change: KeyChange) async throws {
    let exactIntegerMax = 0x1p53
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

  /// As with `edit`, JSON keeps its spacing, a Kubernetes object its encoding, and any text its final newline.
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

  /// - Parameter request: has asked for the previous value.
  func show(_ response: PutResponse, to request: PutRequest) async throws {
    let old = response.hasPrevKv ? response.prevKv : nil
    if invocation.showsChanges, !invocation[PutFlags.previous] {
      let name = Quoting.name(request.key, isKey: true)
      let new = KeyValue(request.key, request.ignoreValue ? old?.value ?? Data() : request.value)
      var lines = ["OK, created \(name)"]
      // A comment or an operator may have cut the typed value short. A variable may hold a secret.
      if invocation.words.count > 1, invocation.words[1].valueParts.isEmpty,
        !invocation.secretPolicy.hides(new.value, named: new.key)
      {
        lines[0] += " = " + ValuePreview.text(of: new.value, named: new.key, under: invocation.secretPolicy)
      }
      if let old {
        let head = "OK, \(old.value == new.value ? "rewrote" : "changed") \(name)"
        lines = invocation.maskedLines(of: KeyChange(key: request.key, old: old, new: new), after: head)
        if invocation.inner?.words.contains(where: {
          invocation.secretPolicy.hidesValue(named: $0.bytes) && $0.data != request.key
        }) == true {
          lines = ["\(head) \(Secrets.mask)"]
        }
      }
      for line in lines { invocation.console.writeRaw(line + "\n") }
    } else {
      var response = response
      if !invocation[PutFlags.previous] { response.clearPrevKv() }
      try await invocation.show(.put(response))
    }
    guard let old, old.lease != 0, request.lease == 0, !request.ignoreLease, !invocation.isGiven(PutFlags.timeToLive)
    else { return }
    invocation.inform(
      """
      the key will no longer expire, because it was detached from lease \(leaseText(old.lease)); use --ignore-lease to \
      keep a key's lease
      """)
  }
}
