import Essentials
import EtcdAPI
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage

extension Command {
  static let interactive = Flag.bool(
    "interactive", short: "i", "prompt for each of the transaction's three parts, as etcdctl does")

  package static let txn = Command(
    "txn", group: .keys, summary: "Compares keys, then reads and writes in one atomic step",
    no: .marked { !$0.context.isForEtcdctl }.onlyIfAsked { parsed in
      guard parsed.words.contains(where: \.isBare), let line = try? OneLineTransaction(parsed.words) else {
        return true
      }
      return !line.comparisons.isEmpty && line.fail == nil
    },
    parameters: [Parameter("request", .text, optional: true, repeated: true)],
    flags: [interactive.flag] + Plan.flags,
    details: """
      Runs a transaction. If all comparisons are true, the requests after `then` run; otherwise the requests after
      `else` run. Without `if`, the requests always run.

        txn if mod(/app/port) = 3 and value(/app/host) != a then put /app/port 8081 ; get /app/host else get /app/port

      On one line, number(KEY) compares numbers as in `assert`, and the transaction is still atomic. value(KEY) refuses
      numbers that sort differently as bytes.

      As in etcdctl, a failed comparison prints FAILURE but exits with status 0. To exit with status 4 and stop a
      script, add `fail` as the last request after `else`. Quote any key or value that is literally `and`, `then`,
      `else` or `;`.

      Without arguments, txn reads three parts as etcdctl does: the comparisons, the requests to run on success, and
      the requests to run on failure. End each part with an empty line. You can also pass the parts in a here-document
      (`txn <<EOF`). Lines that begin with # are comments.

        mod("/app/port") = "3"            version, create, mod, value or lease; =, !=, < or >
        value("/app/host") != "a"

        put /app/port 8081                put, get and del, with their flags
        get /app/host

        get /app/port

      If you type an invalid line in a transaction, etch asks you to type it again. In a script, an invalid line makes
      txn fail with exit status 3.
      """,
    examples: [
      "txn if version(/app/port) = 0 then put /app/port 8080 else get /app/port",
      "txn put /app/host a ; put /app/port 8081",
      """
      txn
      version("/app/port") = "0"

      put /app/port 8080

      get /app/port

      """,
    ], effects: [.readsKeys, .writesKeys, .runsLines, .readsInput],
    except: { parsed in  // Returns the effects that this line doesn't have.
      guard let line = try? OneLineTransaction(parsed.words) else {  // The requests are not known yet.
        return [.writesKeys, .readsInput.when(!parsed.words.isEmpty)]
      }
      let onlyReads = (line.success + line.failure).allSatisfy { $0.first?.text == "get" }
      return [.runsLines, .readsInput, .writesKeys.when(onlyReads)]
    }, output: .plain, syntax: .requests, optionsType: ComparisonForms.self
  ) { invocation in
    var request = TxnRequest()
    let document =
      invocation.words.count == 1 && invocation.words[0].origin == .hereDocument ? invocation.words[0] : nil
    var reader = TransactionReader(invocation: invocation, document: document)
    if !invocation.words.isEmpty, document == nil {
      let line = try OneLineTransaction(invocation.words)
      var comparisons: [Comparison] = []
      for words in line.comparisons {
        comparisons.append(try await Comparison(words, for: invocation, isAssertion: false))
      }
      request.compare = comparisons.map(\.compare)
      for words in line.success { request.success.append(try await reader.request(Array(words))) }
      for words in line.failure { request.failure.append(try await reader.request(Array(words))) }
      return try await invocation.send(request, typedWith: comparisons, throwsIfUnmet: line.fail != nil)
    }
    defer { invocation.session.transactionPart = nil }
    invocation.session.transactionPart = .comparisons
    request.compare = try await reader.part("compares:") { line, reader in
      try reader.comparison(line)
    }
    invocation.session.transactionPart = .requests
    request.success = try await reader.part("success requests (get, put, del):") { line, reader in
      try await reader.request(line)
    }
    // In the last part, nil stands for the line `fail`, which is not a request.
    let lastPart = try await reader.part("failure requests (get, put, del):", isLast: true) { line, reader in
      line.trimmed.elementsEqual("fail".utf8) ? nil : try await reader.request(line)
    }
    request.failure = lastPart.compactMap(\.self)
    if let failure = reader.failure { throw failure }
    if document != nil { try await reader.refuseFourthPart() }
    try await invocation.send(request, throwsIfUnmet: lastPart.contains(nil))
  }
}

extension Invocation {
  /// Checks, sends and prints a transaction. If `throwsIfUnmet` is true, a comparison that doesn't hold is an error.
  ///
  /// - Parameter comparisons: those of a one-line transaction.
  fileprivate func send(_ request: TxnRequest, typedWith comparisons: [Comparison] = [], throwsIfUnmet: Bool)
    async throws
  {
    let deletesRange = (request.success + request.failure).contains { !$0.requestDeleteRange.rangeEnd.isEmpty }
    let plan = Plan(invocation: self, needsConfirmation: deletesRange)
    if request.mayWrite, !plan.isDryRun, let ban = WriteBan(for: self) {
      throw ban.refusal(of: command, session.mode)
    }
    for put in (request.success + request.failure).map(\.requestPut) {
      try await warnIfKubernetesWouldDelete(in: put)
      if !plan.isPreviewed { try await confirmValue(of: put) }
    }
    var verdict: Verdict?
    let response: TxnResponse
    if comparisons.contains(where: \.hasQuantity) {
      (response, verdict) = try await carryOut(request, deciding: comparisons, by: plan)
    } else {
      try await Verdict(on: comparisons.filter(\.mayBeMisread), for: self).checkMeaning(needsNumbers: true)
      response = try await carryOut(request, by: plan)
    }
    if !plan.isDryRun { try await show(.txn(response)) }
    guard throwsIfUnmet || (context.wantsAnswer && !context.isForEtcdctl), !response.succeeded else { return }
    if verdict == nil {
      // If the `else` requests wrote keys, look for the failed comparison at the revision before their writes.
      let hasWritten = response.responses.contains { $0.responsePut.hasHeader || $0.responseDeleteRange.deleted > 0 }
      let revision = viewpoint.revision != 0 ? nil : response.header.revision - (hasWritten ? 1 : 0)
      verdict = try? await Verdict(on: request.comparisons, at: revision, for: self)
    }
    let head = "a comparison has failed"
    throw verdict?.failure(head) ?? ShellError(head, status: ExitStatus.conditionFailed).asNo
  }

  /// Decides the comparisons here, and sends the chosen requests on the condition that the compared keys are unchanged.
  private func carryOut(_ request: TxnRequest, deciding comparisons: [Comparison], by plan: Plan) async throws
    -> (TxnResponse, Verdict?)
  {
    let attemptLimit = 100
    for _ in 0..<attemptLimit {
      let verdict = try await Verdict(on: comparisons, for: self)
      try verdict.checkMeaning(needsNumbers: true)
      var chosen = TxnRequest()
      chosen.compare = verdict.conditions
      chosen.success = verdict.holds ? request.success : request.failure
      var response = try await carryOut(chosen, by: plan)
      guard response.succeeded else { continue }
      response.succeeded = verdict.holds
      return (response, verdict)
    }
    throw ShellError(
      "the transaction was not run",
      cause: "another client changed a compared key during each of \(attemptLimit) attempts")
  }

  /// Returns the simulated response in a dry run.
  private func carryOut(_ request: TxnRequest, by plan: Plan) async throws -> TxnResponse {
    let simulated = plan.isDryRun ? try await plan.dryRunEtcd.txn(request) : TxnResponse()
    let sent = try await plan.carryOut(request) {
      viewpoint.revision == 0 ? try await etcd.txn(request) : try await readInPast(request)
    }
    return sent ?? simulated
  }

  /// Runs a transaction at a past revision. It compares on the client, because etcd compares only current keys.
  private func readInPast(_ request: TxnRequest) async throws -> TxnResponse {
    let holds = try await Verdict(on: request.comparisons, for: self).holds
    var response = try await etcd.txn(.with { $0.success = holds ? request.success : request.failure })
    response.succeeded = holds
    return response
  }
}

extension TxnRequest {
  fileprivate var comparisons: [Comparison] { compare.map { Comparison($0, from: Viewpoint()) } }
}
