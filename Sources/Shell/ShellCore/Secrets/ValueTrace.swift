import Essentials
import EtcdAPI
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal
import StoredValues
import Synchronization

/// Tracks the keys and variables that a command prints, so that `let` or `put` knows whether that output is secret. For
/// each kind of printed value, it keeps the strongest ``SecretEvidence``, which is a ranked reason to hide a value.
package final class ValueTrace: Sendable {
  private struct State {
    /// The evidence from the fields of documents such as JSON. It is kept apart, since jq may extract a harmless field.
    var inDocuments = SecretEvidence.none
    var inOtherValues = SecretEvidence.none
    /// The evidence from secret variables that are empty, such as an unset password.
    var inEmptyValues = SecretEvidence.none
    var sourceKeys: Set<[UInt8]> = []
    /// The last value that was printed, if it is the whole value of a key.
    var lastCopy: (key: [UInt8], value: Data)?
    /// Finds the values of the first document's fields that etch leaves unmasked when it previews a change to it.
    var visibleFields: (@Sendable () -> Set<[UInt8]>?)?
    /// The only value so far. A variable that gets all of it may never be shown, so it isn't examined yet.
    var unexamined: KeyValue?
    var examinedCount = 0
    var examinedBytes = 0
  }

  @TaskLocal static var current: ValueTrace?

  /// Limits on the values to examine, to keep `get --prefix` fast. Later values are judged without their content.
  private static let examinedCountMax = 1000
  private static let examinedBytesMax = 4 << 20

  private let state = Mutex(State())
  private let passesThroughProgram: Bool

  init(passesThroughProgram: Bool) { self.passesThroughProgram = passesThroughProgram }

  /// The trace of a text that was built from these values; nil if there are none.
  static func combining(_ variables: [TracedValue], into text: [UInt8]) -> TracedValue? {
    if variables.isEmpty { return nil }
    let trace = ValueTrace(passesThroughProgram: false)
    variables.forEach(trace.add)
    return trace.result(text)
  }

  /// Runs a command, and collects the sources of its output.
  func collect(from parsed: CommandTable.Parsed, _ variables: Variables, running run: () async throws -> Void)
    async rethrows
  {
    for layer in parsed.layers { add(argumentsOf: layer, variables) }
    try await Self.$current.withValue(self, operation: run)
  }

  /// Adds the variables that a command may print.
  func add(argumentsOf parsed: CommandTable.Parsed, _ variables: Variables) {
    parsed.systemLine.map { variables.tracedValues(namedIn: $0.text) }?.forEach(add)
    let printsArguments = parsed.command.syntax == .literal || parsed.command.syntax == .quotation
    if printsArguments || parsed.effects.contains(.runsPrograms) { parsed.words.flatMap(\.tracedValues).forEach(add) }
  }

  /// Returns the command's output together with the evidence that it is secret.
  package func result(_ output: [UInt8]) -> TracedValue {
    var state = state.withLock { $0 }
    let copiedKey = state.lastCopy.flatMap { $0.value == Data(output) ? $0.key : nil }
    if let key = copiedKey, state.unexamined?.key == Data(key), state.unexamined?.value == state.lastCopy?.value,
      state.inEmptyValues == .none
    {
      return TracedValue(output, evidence: state.inOtherValues, sourceKeys: state.sourceKeys, copiedKey: key) {
        Secrets.evidence(for: Data(output), named: key)
      }
    }
    if let kv = state.unexamined { examine(kv, &state) }
    // Drop the documents' evidence if a program's output still has the secret fields, which can be recognised again.
    var isStillDocument: Bool { passesThroughProgram && Self.isDocument(Data(output), with: state.inDocuments) }
    // Also drop it if the output is just one of the `visibleFields`. Ignore the quotes and the newline that jq adds.
    var isVisibleField: Bool {
      state.visibleFields?()?.contains(output.filter { $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\n") }) == true
    }
    // Both tests are slow, so run them only if there is evidence to drop.
    let keepsDocumentEvidence = state.inDocuments != .none && !isStillDocument && !isVisibleField
    let evidence = max(state.inOtherValues, keepsDocumentEvidence ? state.inDocuments : .none)
    // If the only secrets were empty, there is nothing to hide. A result without bytes says so, and keeps the evidence.
    if evidence == .none, state.inEmptyValues != .none {
      return TracedValue([], evidence: state.inEmptyValues, sourceKeys: state.sourceKeys)
    }
    return TracedValue(output, evidence: evidence, sourceKeys: state.sourceKeys, copiedKey: copiedKey)
  }

  fileprivate func add(_ variable: TracedValue) {
    state.withLock { state in
      state.sourceKeys.formUnion(variable.sourceKeys)
      if let key = variable.copiedKey { state.lastCopy = (key, Data(variable.bytes)) }
      if variable.bytes.isEmpty {
        state.inEmptyValues = max(state.inEmptyValues, variable.evidence)
      } else {
        add(variable.evidence, isInFields: Self.isDocument(Data(variable.bytes), with: variable.evidence), to: &state)
      }
    }
  }

  /// - Parameter marked: the evidence that earlier commands of the session have recorded for this key.
  fileprivate func add(_ kv: KeyValue, marked: SecretEvidence, under policy: SecretPolicy) {
    state.withLock { state in
      state.inOtherValues = max(state.inOtherValues, marked)
      guard state.examinedCount < Self.examinedCountMax, state.examinedBytes < Self.examinedBytesMax else {
        if state.inOtherValues < .name, Secrets.isSecretName(kv.key) { state.inOtherValues = .name }
        return
      }
      state.examinedCount += 1
      state.examinedBytes += kv.value.count
      state.sourceKeys.insert(Array(kv.key))
      state.lastCopy = (Array(kv.key), kv.value)
      if state.examinedCount == 1, !passesThroughProgram { return state.unexamined = kv }
      examine(kv, &state)
      if state.examinedCount == 1, state.inDocuments != .none {
        state.visibleFields = { policy.changedFields(from: nil, to: kv.value, named: kv.key)?.visibleValues }
      }
    }
  }

  private func examine(_ kv: KeyValue, _ state: inout State) {
    let evidence = Secrets.evidence(for: kv.value, named: kv.key)
    var isInFields: Bool {
      guard Secrets.areJudgedAlike(kv.key, []) else { return Self.isDocument(kv.value, with: evidence) }
      return evidence != .none && StructuredValue(kv.value) != nil
    }
    add(evidence, isInFields: isInFields, to: &state)
  }

  private func add(_ evidence: SecretEvidence, isInFields: @autoclosure () -> Bool, to state: inout State) {
    // Only a program can take a harmless field out of a document.
    if passesThroughProgram, isInFields() {
      state.inDocuments = max(state.inDocuments, evidence)
    } else {
      state.inOtherValues = max(state.inOtherValues, evidence)
    }
  }

  /// True for a document whose fields alone give this much evidence.
  private static func isDocument(_ value: Data, with evidence: SecretEvidence) -> Bool {
    evidence != .none && StructuredValue(value) != nil && Secrets.evidence(for: value, named: []) >= evidence
  }
}

extension Invocation {
  /// True if `let` or `| put` keeps the output. It must then have no masks, and the trace hides it from then on.
  package var isOutputStored: Bool { console.isRedirected && ValueTrace.current != nil }

  /// Every command that prints stored values must report them, here or through ``show(_:part:)``.
  package func willPrint(_ kvs: @autoclosure () -> [KeyValue]) {
    guard console.isRedirected, let trace = ValueTrace.current else { return }
    let policy = secretPolicy
    for kv in kvs() where !kv.key.isEmpty && !kv.value.isEmpty {
      trace.add(kv, marked: policy.markedEvidence(for: kv.value, named: kv.key), under: policy)
    }
  }

  package func willPrint(variables: [TracedValue]) {
    if console.isRedirected, let trace = ValueTrace.current { variables.forEach(trace.add) }
  }
}

extension CommandOutput {
  /// The stored keys and values in the response.
  package var keyValues: [KeyValue] {
    switch self {
    case .range(let response, _, _): response.kvs
    case .put(let response): [response.prevKv]
    case .deleteRange(let response): response.prevKvs
    case .watch(let response, _): response.events.flatMap { [$0.kv, $0.prevKv] }
    case .txn(let response):
      response.responses.flatMap { $0.responseRange.kvs + [$0.responsePut.prevKv] + $0.responseDeleteRange.prevKvs }
    default: []
    }
  }
}
