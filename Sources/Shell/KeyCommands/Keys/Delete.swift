import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let del = Command(
    "del", group: .keys, summary: "Deletes a key, or a range of keys",
    parameters: [Parameter("key", .key, .changes), Parameter("range_end", .key, optional: true)],
    flags: DeleteFlags.all,
    details: """
      Deletes one key, or with --prefix all keys that begin with a prefix. At a terminal, del says what was deleted;
      otherwise it prints only the number of deleted keys.

      In an interactive session, etch shows the affected keys and asks for confirmation before it deletes a range. In
      a script, etch does not ask. Use `undo` to restore keys that you deleted in this session.

      To delete all keys, use `del --prefix ''`.
      To delete every key from a up to, but not including, b, use `del --range a b`. Without --range, etch rejects the
      command, because `del a b` looks as if it deletes just two keys.
      """,
    examples: ["del /app/port", "del --prefix /app/ --prev-kv", "del --range /app/a /app/m"], effects: .writesKeys,
    output: .plain, wordsMessage: "del command needs one argument as key and an optional argument as range_end",
    plainWrite: plainDelete
  ) { invocation in
    let request = try invocation.deleteRequest()
    let range = request.range
    if range.isSingleKey { try await invocation.refusePlaceholder() }
    var plan = Plan(invocation: invocation, isWide: !range.isSingleKey)
    // Scripts read the bare keys.
    if invocation.audience != .person { plan.show = { Differences(invocation).showKey(of: $0, after: "") } }
    if invocation.words.count == 2, !invocation[DeleteFlags.range], !plan.isDryRun {
      // Only etcdctl takes two keys for a range without being told.
      let first = invocation.quoted(invocation.words[0].bytes)
      let last = invocation.quoted(invocation.words[1].bytes)
      try invocation.warn(
        "deleting every key from \(first) up to, but not including, \(last); pass --range to suppress this warning")
    }
    let deletion = try await invocation.filter.isEmpty ? plan.carryOut(request) : Removal(plan).run(request)
    guard let response = deletion else { return }
    guard invocation.audience == .person else { return try await invocation.show(.deleteRange(response)) }
    try await invocation.show(.deleteRange(response)) {
      let isOneKey = range.isSingleKey && response.deleted == 1
      invocation.console.writeLine(
        "deleted \(isOneKey ? Quoting.name(range.key, isKey: true) : keyCount(Int(response.deleted)))")
      try await invocation.show(.range(.with { $0.kvs = response.prevKvs }))
    }
    if response.deleted > 0 {
      if invocation.session.conventions.givesAdvice, await invocation.canRead(range) {
        let keys = response.deleted == 1 ? "the key" : "the keys"
        invocation.console.writeErrorLine(
          await invocation.etcd.isFull
            ? "`undo` cannot restore \(keys) while the database is full" : "use `undo` to restore \(keys)")
      }
    } else if let hint = await invocation.wildcardHint(for: request.key) {
      invocation.inform(hint.text, run: hint.commands)
    } else if range.isSingleKey {
      await invocation.hintAtDirectory(range.key)
    }
  }

  private static func plainDelete(_ invocation: Invocation) throws -> RequestOp? {
    let request = try invocation.deleteRequest()
    guard request.rangeEnd.isEmpty, invocation.filter.isEmpty, invocation.audience != .person else { return nil }
    return .with { $0.requestDeleteRange = request }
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
    guard isPreviewed || isWide else { return try await invocation.etcd.deleteRange(request) }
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
    "from-key", "delete this key and all keys that sort after it in byte order")
  static let previous = Flag.bool("prev-kv", "print the deleted keys with their values")
  static let range = Flag.scope(
    "range", "delete every key from the first argument up to, but not including, the second")

  static let all = Flag.list(Scope.prefix, fromKey, previous, range) + Plan.deletionFlags
}

extension Invocation {
  /// The request of a `del`, on its own or in a transaction.
  func deleteRequest() throws(ShellError) -> DeleteRangeRequest {
    let range = try keyRange(isFromKey: self[DeleteFlags.fromKey])
    let isRange = self[DeleteFlags.range] || (session.conventions.deletesBetweenTwoKeys && words.count == 2)
    if words.count == 2, !isRange {
      let first = quoted(words[0].bytes)
      let second = quoted(words[1].bytes)
      throw .badArguments(
        "del takes one key, but got a second argument: \(second)",
        cause: "etcdctl would delete every key from \(first) up to, but not including, \(second)",
        remedy: (session.isAttended ? "use `rm` to delete several keys" : "use a separate `del` for each key")
          + ", or add --range to delete the whole range",
        at: words[1])
    }
    if isRange, words.count < 2 {
      throw .badArguments(
        "--range needs two keys: the start of the range and its exclusive end", at: word(of: DeleteFlags.range))
    }
    var request = DeleteRangeRequest()
    request.range = range
    request.prevKv = self[DeleteFlags.previous]
    return request
  }
}
