import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  package static let put = Command(
    "put", group: .keys, summary: "Writes a value to a key",
    no: .marked { $0.flags[PutFlags.ifAbsent] || $0.flags.isGiven(PutFlags.ifRevision) },
    parameters: [Parameter("key", .key, .creates).triedAsTyped, Parameter("value", .value, optional: true)],
    flags: PutFlags.all,
    details: """
      Stores the value under the key, creating the key or replacing its current value. Use --ttl or --lease to make
      the key expire.

      To store a file byte for byte, including its final newline, use `put KEY < FILE`. To type a multi-line value,
      use `put KEY <<EOF` and finish with a line that contains only EOF. If you omit the value, it is read from
      standard input, which must not be empty. See `help language` for quoting and escapes.

      The flags --if-absent and --if-rev make the write conditional. If the condition is not met, put fails with exit
      status 4 and error 105 (--if-absent) or 101 (--if-rev).

      Write an empty value as ''. If a value begins with a dash, type -- before it so that it is not read as a flag.
      The prompt asks for confirmation before it writes JSON that has a syntax error.

      put can end a pipeline, as in `get /app | jq .port=81 | put /app`. It writes only if every program succeeds and
      the key has not changed meanwhile. As with `edit`, the key keeps its lease and its JSON spacing.
      """,
    examples: [
      "put /app/port 8080", "put /app/lock me --ttl 30s", "put /app/once 1 --if-absent",
      "put /app/motd <<EOF\ntwo\nlines\nEOF",
    ], effects: [.writesKeys, .readsInput],
    // With a value, a pipeline or --ignore-value, standard input is not read.
    except: { .readsInput.when($0.words.count > 1 || $0.storesPipeline || $0.flags[PutFlags.ignoresValue]) },
    output: .plain, arityMessage: "put command needs 1 argument and input from stdin or 2 arguments",
    plainWrite: batchedPut, options: PutOptions.self
  ) { options, invocation in
    if invocation.inner != nil { return try await PipedPut(options: options, invocation: invocation).run() }
    var request = try await options.request(for: invocation)
    if let refusal = try await options.send(&request, when: options.writeCondition, for: invocation) {
      throw refusal.error
    }
  }

  /// The operation for `--batch`; nil if the line has to run by itself.
  private static func batchedPut(_ invocation: Invocation) async throws -> RequestOp? {
    if invocation.inner != nil || PutFlags.notInTransactions.contains(where: invocation.flags.isGiven) { return nil }
    let request = try await PutOptions(invocation).request(for: invocation)
    try await invocation.warnIfKubernetesWouldDelete(in: request)
    return .with { $0.requestPut = request }
  }
}

extension PutOptions {
  /// Sends the put, and prints its result. If the condition doesn't hold, returns the key's state and the error.
  @inline(__always)  // Spares each of a script's puts an async call.
  func send(_ request: inout PutRequest, when writeCondition: WriteCondition?, for invocation: Invocation) async throws
    -> (current: KeyValue?, error: ShellError)?
  {
    let isTyped = invocation.isTypedAtPrompt
    // The prompt says what has changed, so it needs the previous value.
    if isTyped, !invocation[DryRun.flag] { request.prevKv = true }
    switch try await invocation.put(request, when: writeCondition, leasedFor: timeToLive) {
    case .done(let response) where isTyped:
      try await PromptPut(options: self, invocation: invocation).show(response, to: request)
    case .done(let response): try await invocation.show(.put(response))
    case .refused(let current, let revision):
      return (current, invocation.error(forUnmet: condition, current, at: revision))
    case nil: break  // A dry run has shown the change.
    }
    return nil
  }
}

extension Invocation {
  /// The error for a failed `--if-absent` or `--if-rev`. `current` is the key at `revision`; nil if it was missing.
  fileprivate func error(forUnmet condition: PutOptions.Condition, _ current: KeyValue?, at revision: Int64)
    -> ShellError
  {
    let key = words[0]
    guard case .ifRevision(let expected) = condition else {
      return V2Error.keyAlreadyExists(key.data).error(at: revision, word: key)
    }
    return V2Error.revisionDiffers(key.data, expected: expected, actual: current?.modRevision ?? 0)
      .error(at: revision, word: key)
  }
}
