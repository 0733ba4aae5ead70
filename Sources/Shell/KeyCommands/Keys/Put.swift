import Essentials
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let put = Command(
    "put", group: .keys, summary: "Writes a value to a key",
    parameters: [Parameter("key", .key), Parameter("value", .value, optional: true)],
    flags: PutFlags.all,
    details: """
      A value that begins with a dash is taken for a flag: put -- before it. Without a value, `put` reads it
      from standard input, which must not be empty. An empty value is ''. `put KEY < FILE` stores a file byte for byte,
      with its last newline.

      <<EOF takes the lines that follow as the value, up to a line EOF. `help scripts` explains quotes and escapes.

      If a condition does not hold, fails with exit status 4 and error 105 (--if-absent) or 101 (--if-rev).
      """,
    examples: [
      "put /app/port 8080", "put /app/lock me --ttl 30s", "put /app/once 1 --if-absent",
      "put /app/motd <<EOF\ntwo\nlines\nEOF",
    ], effects: [.writesKeys, .readsInput],
    except: { .readsInput.when($0.words.count > 1 || $0.flags[PutFlags.ignoresValue]) },
    output: .plain, wordsMessage: "put command needs 1 argument and input from stdin or 2 arguments",
    plainWrite: plainPut
  ) { invocation in
    let request = try await invocation.putRequest()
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
    let revision = invocation[PutFlags.ifAbsent] ? 0 : expected
    let lost = timeToLive == nil && invocation.session.isAttended ? await invocation.leaseLost(by: request) : nil
    switch try await invocation.put(request, when: revision.map { .modified($0) }, leasedFor: timeToLive) {
    case nil: break
    case .done(let response):
      try await invocation.show(.put(response))
      if let lost {
        invocation.console.writeErrorLine(
          "the key no longer ends with lease \(leaseText(lost)); --ignore-lease keeps a lease")
      }
    case .refused(let current, let revision):
      let failure =
        expected.map { V2Error.compareFailed(expected: "\($0)", actual: "\(current?.modRevision ?? 0)") }
        ?? .keyAlreadyExists(request.key)
      throw failure.error(at: revision, word: invocation.words[0])
    }
  }

  private static func plainPut(_ invocation: Invocation) async throws -> RequestOp? {
    if PutFlags.notInTransactions.contains(where: invocation.isGiven) { return nil }
    let request = try await invocation.putRequest()
    return .with { $0.requestPut = request }
  }
}

/// The flags of `put`, which also has most of them in a transaction.
enum PutFlags {
  static let lease = Flag.lease("lease", "delete the key when the lease with this hexadecimal ID ends")
  static let previous = Flag.bool("prev-kv", "print the key with the value that it had before")
  static let ignoresValue = Flag.bool("ignore-value", "keep the value that the key has")
  static let ignoresLease = Flag.bool("ignore-lease", "keep the lease that the key has")
  static let timeToLive = Flag.duration("ttl", "attach a new lease with this time to live").adding(.changesLeases)
  static let ifAbsent = Flag.bool("if-absent", "only when the key does not exist")
  static let ifRevision = Flag.integer("if-rev", "only when the key was last modified at this revision")

  static let all = Flag.list(lease, previous, ignoresValue, ignoresLease) + notInTransactions
  static let notInTransactions = Flag.list(timeToLive, ifAbsent, ifRevision)
}

extension Invocation {
  /// The lease from which a put takes its key, for a note at the prompt. Such a key would stay for ever.
  fileprivate func leaseLost(by request: PutRequest) async -> Int64? {
    guard request.lease == 0, !request.ignoreLease else { return nil }
    // The member's own copy is enough for a note, and is there without a quorum. With `keysOnly`, etcd 3.7 would leave
    // out the lease.
    let read = RangeRequest.with {
      $0.key = request.key
      $0.serializable = true
    }
    let found = await CommandTimeout.$current.withValue(.milliseconds(500)) { try? await etcd.range(read) }
    return found?.kvs.first.flatMap { $0.lease == 0 ? nil : $0.lease }
  }

  /// The request of a `put`, on its own or in a transaction.
  func putRequest() async throws -> PutRequest {
    var request = PutRequest()
    request.key = words[0].data
    request.ignoreValue = self[PutFlags.ignoresValue]
    request.ignoreLease = self[PutFlags.ignoresLease]
    request.prevKv = self[PutFlags.previous]
    request.lease = self[PutFlags.lease]
    if request.ignoreValue {
      if words.count > 1 {
        throw ShellError.badArguments("put command needs only 1 argument when 'ignore-value' is set", at: words[1])
      }
    } else if words.count > 1 {
      request.value = words[1].data
    } else if let input = try await session.input.remainingBytes() {
      // Input that never came, as from a program that failed, must not replace the value by an empty one.
      guard !input.isEmpty else {
        throw ShellError.badArguments(
          command.wordsMessage!, plainly: "put needs a key and a value", cause: "standard input is empty",
          remedy: "an empty value is written put KEY \"\"", at: words[0])
      }
      request.value = Data(input)
    } else {
      throw ShellError.badArguments(
        command.wordsMessage!, plainly: "put needs a key and a value", remedy: "usage: \(command.usage)", at: words[0])
    }
    return request
  }
}
