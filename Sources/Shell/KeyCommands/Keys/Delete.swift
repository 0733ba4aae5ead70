import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Command {
  package static let del = Command(
    "del", group: .keys, summary: "Deletes a key, or a range of keys",
    parameters: [Parameter("key", .key), Parameter("range_end", .key, optional: true)],
    flags: DeleteFlags.all,
    details: """
      Prints the number of keys deleted. Refuses two keys without --range: `del a b` usually means these two keys, but
      etcd would delete everything between them.

      At the prompt, shows what a range contains and asks before deleting it, and then says how to get the keys
      back. Scripts are never asked.
      """,
    examples: ["del /app/port", "del --prefix /app/ --prev-kv", "del --range /app/a /app/m"], effects: .writesKeys,
    output: .plain, wordsMessage: "del command needs one argument as key and an optional argument as range_end",
    plainWrite: plainDelete
  ) { invocation in
    let request = try invocation.deleteRequest()
    let range = request.range
    var plan = Plan(invocation: invocation, isWide: !range.isSingleKey)
    // Scripts read the bare keys.
    if invocation.audience != .person { plan.show = { Differences(invocation).showKey(of: $0, after: "") } }
    if invocation.words.count == 2, !invocation[DeleteFlags.range], !plan.isDryRun {
      // Only etcdctl takes two keys for a range without being told.
      let first = Quoting.quoted(invocation.words[0].bytes)
      let last = Quoting.quoted(invocation.words[1].bytes)
      invocation.console.writeErrorLine(
        "warning: every key from \(first) up to, not including, \(last) is deleted; --range says that this is meant")
    }
    guard let response = try await plan.carryOut(request) else { return }
    try await invocation.show(.deleteRange(response))
    guard invocation.audience == .person else { return }
    if response.deleted > 0 {
      if invocation.session.conventions.givesAdvice {
        let them = response.deleted == 1 ? "it" : "them"
        invocation.console.writeErrorLine(
          await invocation.etcd.isFull
            ? "undo cannot bring \(them) back while the database is full" : "undo brings \(them) back")
      }
    } else if let hint = await invocation.wildcardHint(for: request.key) {
      invocation.console.writeErrorLine("* is an ordinary character here; \(hint)")
    } else if range.isSingleKey {
      await invocation.warnOfDirectory(range.key)
    }
  }

  private static func plainDelete(_ invocation: Invocation) throws -> RequestOp? {
    let request = try invocation.deleteRequest()
    return request.rangeEnd.isEmpty && invocation.audience != .person ? .with { $0.requestDeleteRange = request } : nil
  }
}

extension Etcd {
  /// False also if the member doesn't tell soon.
  fileprivate var isFull: Bool {
    get async {
      let status = await CommandTimeout.$current.withValue(.milliseconds(500)) {
        try? await self.call(RPCs.status, StatusRequest(), at: nil)
      }
      return status?.errors.contains { $0.contains("NOSPACE") } ?? false
    }
  }
}

extension Plan {
  fileprivate func carryOut(_ request: DeleteRangeRequest) async throws -> DeleteRangeResponse? {
    guard isPreviewed else { return try await invocation.etcd.deleteRange(request) }
    let response = try await carryOut(.with { $0.success = [.with { $0.requestDeleteRange = request }] }) {
      let deleted = try await invocation.etcd.deleteRange(request)
      return .with {
        $0.header = deleted.header
        $0.responses = [.with { $0.responseDeleteRange = deleted }]
      }
    }
    guard let response else { return nil }
    var deleted = response.responses[0].responseDeleteRange
    deleted.header = response.header
    return deleted
  }
}

/// The flags of `del`, which also has them in a transaction.
enum DeleteFlags {
  static let fromKey = Flag.scope(
    "from-key", "delete all keys from this one on, in the order of bytes")
  static let previous = Flag.bool("prev-kv", "print the deleted keys with their values")
  static let range = Flag.scope(
    "range", "treat two keys as a range: delete from the first up to, not including, the second")

  static let all = Flag.list(Scope.prefix, fromKey, previous, range) + Plan.flags
}

extension Invocation {
  /// The request of a `del`, on its own or in a transaction.
  func deleteRequest() throws(ShellError) -> DeleteRangeRequest {
    let range = try keyRange(isFromKey: self[DeleteFlags.fromKey])
    let isRange = self[DeleteFlags.range] || (session.conventions.deletesBetweenTwoKeys && words.count == 2)
    if words.count == 2, !isRange {
      let first = Quoting.quoted(words[0].bytes)
      let second = Quoting.quoted(words[1].bytes)
      throw .badArguments(
        "del takes one key, and \(second) is a second one",
        cause: "etcdctl would delete every key from \(first) up to, not including, \(second)",
        remedy: "`del --range \(Quoting.arguments(words))` for that, or `del \(Quoting.argument(words[0].bytes))` and "
          + "`del \(Quoting.argument(words[1].bytes))` for the two keys",
        at: words[1])
    }
    if isRange, words.count < 2 {
      throw .badArguments(
        "--range needs two keys, the first and the one to stop before", at: word(of: DeleteFlags.range))
    }
    var request = DeleteRangeRequest()
    request.range = range
    request.prevKv = self[DeleteFlags.previous]
    return request
  }
}
