import Essentials
import EtcdAPI
import ShellLanguage

extension Command {
  static let del = Command(
    "del", group: .keys, summary: "Removes the specified key or range of keys",
    parameters: [Parameter("key", .key), Parameter("range_end", .key, optional: true)],
    flags: DeleteFlags.all,
    details: """
      Prints the number of keys deleted. Refuses two keys without --range: `del a b` usually means these two keys, but
      etcd would delete everything between them.

      At the prompt, shows what a range contains and asks before deleting it, and then says how to get the keys
      back. Scripts are never asked.
      """,
    examples: ["del /app/port", "del --prefix /app/ --prev-kv", "del --range /app/a /app/m"], writes: true,
    wordsMessage: "del command needs one argument as key and an optional argument as range_end"
  ) { invocation in
    try invocation.checkFormat(for: .plain)
    let request = try invocation.deleteRequest()
    let range = KeyRange(key: request.key, end: request.rangeEnd)
    if invocation[DeleteFlags.dryRun] {
      var pages = KeyPages(range, on: invocation.etcd, keysOnly: true)
      while let page = try await pages.next() { for kv in page { invocation.showKey(kv.key) } }
      return
    }
    guard try await invocation.isDeletionConfirmed(of: [range]) else { return }
    if invocation.words.count == 2, !invocation[DeleteFlags.range] {
      // Only etcdctl takes two keys for a range without being told.
      let (first, last) = (Quoting.quoted(invocation.words[0].bytes), Quoting.quoted(invocation.words[1].bytes))
      invocation.console.writeErrorLine(
        "warning: every key from \(first) up to, not including, \(last) is deleted; --range says that this is meant")
    }
    let response = try await invocation.etcd.deleteRange(request)
    try await invocation.show(.deleteRange(response))
    guard invocation.isForPerson else { return }
    if response.deleted > 0 {
      if invocation.session.mode == .prompt { invocation.showWayBack(from: request, response) }
    } else if let hint = await invocation.wildcardHint(for: request.key) {
      invocation.console.writeErrorLine("* is an ordinary character here; \(hint)")
    }
  }
}

/// The flags of `del`, which also has them in a transaction.
enum DeleteFlags {
  static let prefix = Flag.bool("prefix", "delete keys with matching prefix")
  static let fromKey = Flag.bool(
    "from-key", "delete keys that are greater than or equal to the given key using byte compare")
  static let previous = Flag.bool("prev-kv", "return deleted key-value pairs")
  static let range = Flag.bool(
    "range", "treat two keys as a range: delete from the first up to, not including, the second")
  static let dryRun = DryRun.described("print the keys that would be deleted, and delete nothing")

  static let all = Flag.list(prefix, fromKey, previous, range, dryRun, Confirmation.yes)
}

extension Invocation {
  /// Prints the command that brings back what was deleted, as long as the history is kept.
  fileprivate func showWayBack(from request: DeleteRangeRequest, _ response: DeleteRangeResponse) {
    let revision = response.header.revision - 1
    let name = Quoting.argument(nameHere(Data(words[0].bytes)) + Data("@\(revision)".utf8))
    // `revert --prefix` would also take back what other clients have written there since.
    let hint =
      if request.rangeEnd.isEmpty {
        "revert \(name) brings it back"
      } else if response.deleted <= WriteBatch.defaultOperationsMax {
        "undo brings \(response.deleted == 1 ? "it" : "them") back"
      } else {
        "revision \(revision) still has them: `at \(revision)` reads it"
      }
    console.writeErrorLine(hint)
  }

  /// The request of a `del`, on its own or in a transaction.
  func deleteRequest() throws(ShellError) -> DeleteRangeRequest {
    let range = try keyRange(isPrefix: self[DeleteFlags.prefix], isFromKey: self[DeleteFlags.fromKey])
    let isRange = self[DeleteFlags.range] || (session.program == .etcdctl && words.count == 2)
    if words.count == 2, !isRange {
      let (first, second) = (Quoting.quoted(words[0].bytes), Quoting.quoted(words[1].bytes))
      throw .badArguments(
        "del takes one key, and \(second) is a second one",
        cause: "etcdctl would delete every key from \(first) up to, not including, \(second)",
        remedy: "`del --range \(first) \(second)` for that, or `del \(first)` and `del \(second)` for the two keys",
        at: words[1])
    }
    if isRange, words.count < 2 {
      throw .badArguments(
        "--range needs two keys, the first and the one to stop before", at: word(of: DeleteFlags.range))
    }
    var request = DeleteRangeRequest()
    request.key = range.key
    request.rangeEnd = range.end
    request.prevKv = self[DeleteFlags.previous]
    return request
  }
}
