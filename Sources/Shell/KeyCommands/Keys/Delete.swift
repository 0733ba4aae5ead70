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
    parameters: [Parameter("key", .key, .changes).checkedAfterMiss, Parameter("range_end", .key, optional: true)],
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
    output: .plain, arityMessage: "del command needs one argument as key and an optional argument as range_end",
    plainWrite: batchedDelete, options: DeleteOptions.self
  ) { options, invocation in
    let request = options.request(for: invocation)
    if request.range.isSingleKey { try await invocation.refuseIfBothKeyAndDirectory() }
    if options.isRangeImplied { try invocation.warnOfImpliedRange() }

    guard let response = try await invocation.delete(request) else { return }
    if response.deleted == 0 {
      try await invocation.refuseIfMissedKeys()
      try await invocation.refuseIfMisread()
    }

    guard invocation.personReadsResults else { return try await invocation.show(.deleteRange(response)) }
    try await invocation.showForPerson(response, of: request.range)
    if response.deleted > 0 {
      await invocation.hintAtUndo(of: response, in: request.range)
    } else {
      await invocation.hintAtIntendedKeys(insteadOf: request.range)
    }
  }

  /// The operation for `--batch`; nil if the line has to run by itself.
  private static func batchedDelete(_ invocation: Invocation) throws -> RequestOp? {
    let request = try DeleteOptions(invocation).request(for: invocation)
    guard request.rangeEnd.isEmpty, invocation.filter.isEmpty, !invocation.personReadsResults,
      !invocation.mayMissKeys(at: 0), invocation.textBeforeBraces == nil
    else { return nil }
    return .with { $0.requestDeleteRange = request }
  }
}

extension Invocation {
  /// Deletes the range, except for any keys that a pattern or `--exclude` filters out. Returns nil after a dry run.
  fileprivate func delete(_ request: DeleteRangeRequest) async throws -> DeleteRangeResponse? {
    var plan = Plan(invocation: self, needsConfirmation: !request.range.isSingleKey)
    // A script's dry run lists the keys without a sign before them.
    if !personReadsResults { plan.show = { Differences(self).showKey(of: $0, after: "") } }
    guard filter.isEmpty else { return try await Removal(plan).run(request) }
    return try await plan.carryOut(request)
  }

  /// The start of a name such as `/config/{debug,trace}`; nil unless it has a list in braces, typed without quotes.
  fileprivate var textBeforeBraces: Data? {
    let word = words[0]
    guard let open = word.bytes.firstIndex(of: UInt8(ascii: "{")), word.quotedSource == nil, !word.isFromCommandLine,
      !context.isForEtcdctl, !word.valueParts.contains(where: { $0.contains(open) }), word.text.hasListInBraces
    else { return nil }
    return Data(word.bytes[..<open])
  }

  /// Call this after nothing was deleted. Throws if the user probably meant keys that exist.
  fileprivate func refuseIfMisread() async throws {
    let word = words[0]
    if let head = textBeforeBraces,
      let response = try? await etcd.range(RangeRequest(KeyRange(prefix: head)) { $0.countOnly = true }),
      response.count > 0
    {
      throw ShellError.badArguments(
        "nothing was deleted, because etch does not expand braces",
        remedy: "write out each name; for a key with braces in its name, quote it", at: word)
    }
    guard flags[Scope.directory], hasAddedSlash, !isPattern(at: 0), filter.isEmpty, word.bytes.count > 1,
      (try? await etcd.pair(word.data.dropLast()))?.kv != nil
    else { return }
    throw ShellError.badArguments(
      "nothing was deleted, because \(quoted(word.data.dropLast())) is a key, and -r selects only a directory",
      remedy: "omit -r, or use `rm -r` for a key or a directory; for only the directory, add a slash", at: word)
  }

  fileprivate func showForPerson(_ response: DeleteRangeResponse, of range: KeyRange) async throws {
    guard format == .simple else { return try await show(.deleteRange(response)) }
    let isOneKey = range.isSingleKey && response.deleted == 1
    console.writeLine("deleted \(isOneKey ? Quoting.name(range.key, isKey: true) : keyCount(Int(response.deleted)))")
    try await show(.range(.with { $0.kvs = response.prevKvs }))
  }

  func warnOfImpliedRange() throws {
    if self[DryRun.flag] { return }
    try warn(Warning.impliedRange(from: quoted(words[0].bytes), to: quoted(words[1].bytes)))
  }

  fileprivate func hintAtUndo(of response: DeleteRangeResponse, in range: KeyRange) async {
    guard session.mode == .prompt, session.stagedOverlay == nil, await canRead(range) else { return }
    let keys = response.deleted == 1 ? "the key" : "the keys"
    if await etcd.isFull { return hint("`undo` cannot restore \(keys) while the database is full") }
    teach("undo", saying: "use `undo` to restore \(keys)")
  }

  /// Suggests a pattern or a directory that the user may have meant by a name that selected nothing.
  fileprivate func hintAtIntendedKeys(insteadOf range: KeyRange) async {
    if let found = await wildcardHint(for: range.key) {
      hint(found.textWithRemedy, run: found.commands)
    } else if range.isSingleKey {
      await hintAtDirectory(range.key)
    }
  }
}

extension Etcd {
  /// True if the member reports the NOSPACE alarm within half a second.
  fileprivate var isFull: Bool {
    get async {
      let status = await CommandTimeout.$current.withValue(.milliseconds(500)) {
        try? await self.call(RPCs.status, StatusRequest(), at: nil)
      }
      return status?.errors.contains { $0.contains("NOSPACE") } ?? false
    }
  }
}
