import Essentials
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let put = Command(
    "put", group: .keys, summary: "Writes a value to a key",
    parameters: [Parameter("key", .key, .creates).triedAsTyped, Parameter("value", .value, optional: true)],
    flags: PutFlags.all,
    details: """
      Stores the value under the key, creating the key or replacing its current value. Use --ttl or --lease to make
      the key expire.

      To store a file byte for byte, including its final newline, use `put KEY < FILE`. To type a multi-line value,
      use `put KEY <<EOF` and finish with a line that contains only EOF. If you omit the value, it is read from
      standard input, which must not be empty. See `help scripts` for quoting and escapes.

      The flags --if-absent and --if-rev make the write conditional. If the condition is not met, put fails with exit
      status 4 and error 105 (--if-absent) or 101 (--if-rev).

      Write an empty value as ''. If a value begins with a dash, type -- before it so that it is not read as a flag.
      The prompt asks for confirmation before it writes JSON that has a syntax error.

      At the prompt, put can end a pipeline, as in `get /app | jq .port=81 | put /app`. It writes only if every program
      succeeds and the key has not changed meanwhile. As with `edit`, the key keeps its lease and its JSON spacing.
      """,
    examples: [
      "put /app/port 8080", "put /app/lock me --ttl 30s", "put /app/once 1 --if-absent",
      "put /app/motd <<EOF\ntwo\nlines\nEOF",
    ], effects: [.writesKeys, .readsInput],
    except: { .readsInput.when($0.words.count > 1 || $0.flags[PutFlags.ignoresValue]) },
    output: .plain, wordsMessage: "put command needs 1 argument and input from stdin or 2 arguments",
    plainWrite: plainPut
  ) { invocation in
    let typed = invocation.session.isAttended ? TypedPut(invocation: invocation) : nil
    var request: PutRequest
    var revisionBeforePipeline: Int64?
    if let typed, invocation.inner != nil {
      (request, revisionBeforePipeline) = try await typed.requestFromPipeline()
    } else {
      request = try await invocation.putRequest()
    }
    let timeToLive = invocation.given(PutFlags.timeToLive)
    if timeToLive != nil, request.lease != 0 {
      throw ShellError.badArguments(
        "--lease and --ttl cannot be combined", at: invocation.word(of: PutFlags.timeToLive))
    }
    let expected = invocation.given(PutFlags.ifRevision)
    if invocation[PutFlags.ifAbsent], expected != nil {
      throw ShellError.badArguments(
        "--if-absent and --if-rev cannot be combined", at: invocation.word(of: PutFlags.ifRevision))
    }
    let revision = invocation[PutFlags.ifAbsent] ? 0 : expected ?? revisionBeforePipeline
    if typed != nil, !invocation[DryRun.flag] { request.prevKv = true }
    switch try await invocation.put(request, when: revision.map { .modified($0) }, leasedFor: timeToLive) {
    case nil: break
    case .done(let response):
      if let typed, !invocation.hasWrittenBlindly { return try await typed.show(response, to: request) }
      try await invocation.show(.put(response))
    case .refused(let current, let revision):
      if let revisionBeforePipeline, revisionBeforePipeline != current?.modRevision ?? 0 {
        throw ShellError(
          "\(invocation.words[0].shown) was changed while the pipeline ran, so nothing was written",
          remedy: "run the line again", status: ExitStatus.conditionFailed)
      }
      let failure =
        expected.map { V2Error.revisionDiffers(request.key, expected: $0, actual: current?.modRevision ?? 0) }
        ?? .keyAlreadyExists(request.key)
      throw failure.error(at: revision, word: invocation.words[0])
    }
  }

  private static func plainPut(_ invocation: Invocation) async throws -> RequestOp? {
    if PutFlags.notInTransactions.contains(where: invocation.isGiven) { return nil }
    let request = try await invocation.putRequest()
    try await invocation.checkObjectStays(in: request)
    return .with { $0.requestPut = request }
  }
}

/// The flags of `put`, which also has most of them in a transaction.
enum PutFlags {
  static let lease = Flag.lease(
    "lease", "attach the key to the lease with this hexadecimal ID, so that it is deleted when the lease expires")
  static let previous = Flag.bool("prev-kv", "print the key's previous value")
  static let ignoresValue = Flag.bool("ignore-value", "keep the key's current value")
  static let ignoresLease = Flag.bool("ignore-lease", "keep the key's current lease")
  static let timeToLive = Flag.duration("ttl", "make the key expire after this time, by attaching it to a new lease")
    .adding(.changesLeases)
  static let ifAbsent = Flag.bool("if-absent", "write only if the key does not exist")
  static let ifRevision = Flag.integer("if-rev", "write only if the key was last modified at this revision")

  static let all = Flag.list(lease, previous, ignoresValue, ignoresLease) + notInTransactions
  static let notInTransactions = Flag.list(timeToLive, ifAbsent, ifRevision)
}

extension Invocation {
  /// The member's own copy of a key, which is enough for a warning and is available without a quorum.
  func localCopy(of key: Data) async -> KeyValue? {
    let read = RangeRequest.with {
      $0.key = key
      $0.serializable = true
    }
    let found = await CommandTimeout.$current.withValue(.milliseconds(500)) { try? await etcd.range(read) }
    return found?.kvs.first
  }

  func putRequestWithoutValue() -> PutRequest {
    var request = PutRequest()
    request.key = words[0].data
    if flags.isEmpty { return request }
    request.ignoreValue = self[PutFlags.ignoresValue]
    request.ignoreLease = self[PutFlags.ignoresLease]
    request.prevKv = self[PutFlags.previous]
    request.lease = self[PutFlags.lease]
    return request
  }

  /// The request of a `put`, on its own or in a transaction.
  func putRequest() async throws -> PutRequest {
    var request = putRequestWithoutValue()
    if request.ignoreValue {
      if words.count > 1 {
        throw ShellError.badArguments("put command needs only 1 argument when 'ignore-value' is set", at: words[1])
      }
    } else if words.count > 1 {
      request.value = words[1].data
      if words[1].hasSecretVariable { session.script.markSecret(request.key, containing: words[1].secretValues) }
    } else if let input = try await session.input.remainingBytes() {
      // Input that never came, as from a program that failed, must not replace the value by an empty one.
      guard !input.isEmpty else {
        throw ShellError.badArguments(
          command.wordsMessage!, plainly: "put needs a key and a value", cause: "standard input is empty",
          remedy: "to store an empty value, use `put KEY ''`", at: words[0])
      }
      request.value = Data(input)
    } else {
      throw ShellError.badArguments(
        command.wordsMessage!, plainly: "put needs a key and a value", remedy: "use the form `put KEY VALUE`",
        at: words[0])
    }
    return request
  }
}
