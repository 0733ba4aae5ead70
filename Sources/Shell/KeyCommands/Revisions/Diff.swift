import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let keysOnly = Flag.bool(
    "keys-only", "with --prefix or --with: only the keys, each after - (removed), + (added) or ~ (changed)")

  private static let source = Flag.file("with", "compare with a snapshot, data folder, exported file or context:NAME")

  package static let diff = Command(
    "diff", group: .revisions, summary: "Compares two revisions or keys, or keys and a backup",
    parameters: [
      Parameter("key", .pastKey), Parameter("from", .revision, optional: true),
      Parameter("to", .revision, optional: true),
    ],
    flags: Flag.list(Scope.prefix, keysOnly, source, GlobalFlags.salvage) + KeyFileFlags.all,
    details: """
      With a key alone, shows its last change.

      A revision is a number, now, or -N for N revisions back, and may follow the key: /app/port@3. Without a second
      revision, compares with now. These are the same:

        diff /app/port 3 5        diff /app/port@3 /app/port@5

      With --with, the first side is what `import` would read there, and the key is a name as for `import`:

        diff /app/ --with backup.db        diff '/registry/*/shop/' --with context:prod --keys-only

      Lines that begin with - are from the first revision, those with + from the second. At the prompt, a time can stand
      for a revision: diff --prefix /app/ 5m shows the changes of the last five minutes.

      On a terminal and with -w yaml, Kubernetes objects are compared as kubectl prints them.
      """,
    examples: [
      "put /app/port 8080", "put /app/port 8081", "diff /app/port", "diff /app/port@2 /app/port@3",
      "diff --prefix /app/ 2 3",
    ], output: .differences
  ) { invocation in
    if let path = invocation.given(source) {
      return try await invocation.showDifferences(
        from: Word(path), isPrefix: invocation[Scope.prefix], keysOnly: invocation[keysOnly])
    }
    let (old, new) = try await invocation.comparedKeys(isPrefix: invocation[Scope.prefix])
    if invocation[Scope.prefix] {
      guard old.key == new.key else {
        throw ShellError.badArguments("--prefix compares one prefix at two revisions", at: invocation.words[1])
      }
      var changes = KeyChanges(KeyRange(prefix: old.key), on: invocation.etcd, from: old.revision, to: new.revision)
      while let some = try await changes.next() {
        for change in some {
          if invocation[keysOnly] {
            invocation.showKey(of: change)
          } else {
            invocation.show(change, between: changes.revisions)
          }
        }
      }
      if changes.isEmpty { invocation.warnOfEmptyPrefix(old.key) }
      return
    }
    let responses = try await invocation.etcd.ranges(
      [old, new].map { side in .with { ($0.key, $0.revision) = (side.key, side.revision) } })
    let revision = responses[old.revision == 0 ? 0 : 1].header.revision
    let revisions = (old.revision == 0 ? revision : old.revision, new.revision == 0 ? revision : new.revision)
    let change = KeyChange(key: old.key, old: responses[0].kvs.first, new: responses[1].kvs.first)
    if change.old == nil, change.new == nil {
      throw await invocation.missingKey(old.key, at: revisions.0)
    }
    if !change.isNone { invocation.show(change, between: revisions) }
  }
}

extension Invocation {
  fileprivate typealias Side = (key: Data, revision: Int64)

  /// Reads `K@1 K@2`, `K 1 2`, `K@1 2`, and `K@1` or `K 1` to compare with the current revision.
  fileprivate func comparedKeys(isPrefix: Bool) async throws -> (Side, Side) {
    let key = words[0].data
    var sides: [Side] = given(Revision.start).map { [(key, $0)] } ?? []
    for word in words.dropFirst() {
      if let typed = TypedRevision(word.bytes, withTimes: takesTimes) {
        sides.append((key, try await self.revision(typed, at: word)))
      } else {
        if sides.isEmpty { sides.append((key, viewpoint.revision)) }
        let (other, revision) = try await keyAtRevision(word, of: command.parameters[1])
        sides.append((self[Scope.directory] ? DirectoryPath.prefix(of: other) : other, revision ?? viewpoint.revision))
      }
    }
    if sides.isEmpty, !isPrefix {
      let now = viewpoint.revision == 0 ? try await etcd.currentRevision() : viewpoint.revision
      sides = [(key, try await revisionOfPreviousValue(of: key, at: now)), (key, now)]
    }
    guard let first = sides.first, sides.count <= 2 else {
      throw ShellError.badArguments(
        sides.isEmpty ? "diff needs a revision" : "diff compares two revisions, and this is a third",
        remedy: "for example diff \(isPrefix ? "--prefix " : "")\(Quoting.argument(key))@-1", at: words.last)
    }
    return (first, sides.count == 2 ? sides[1] : (key, viewpoint.revision))
  }

  /// Without this, a mistyped prefix would look like one without changes.
  func warnOfEmptyPrefix(_ prefix: Data) {
    console.writeErrorLine("no key begins with \(Quoting.quoted(prefix)) at either revision")
  }

  /// Prints the key of a change, after its sign.
  func showKey(of change: KeyChange) {
    showKey(change.key, after: change.kind.sign, as: ["change": .text(change.kind.rawValue), "key": .key(change.key)])
  }

  /// Prints a change like `diff -u`.
  func show(_ change: KeyChange, between revisions: (old: Int64, new: Int64)) {
    let key = { (kv: KeyValue?) in kv?.key ?? change.key }
    show(change, named: (shownKey(key(change.old), at: revisions.old), shownKey(key(change.new), at: revisions.new)))
  }

  func show(_ change: KeyChange, named names: (old: Data, new: Data)) {
    if format == .ndjson { return console.write(change.record.jsonLine) }
    func show(_ sign: String, _ text: Data, _ color: String? = nil) {
      guard console.isTerminal else { return showLine(text, after: sign) }
      let line = sign + Quoting.pastable(text)
      console.writeRaw((color.map { terminalStyle.paint(line, $0) } ?? line) + "\n")
    }
    for (kv, sign, name) in [(change.old, "--- ", names.old), (change.new, "+++ ", names.new)] {
      guard let kv else { continue }
      let lease = change.old?.lease == change.new?.lease || kv.lease == 0 ? "" : " lease \(leaseText(kv.lease))"
      show(sign, name + Array(lease.utf8), TerminalStyle.heading)
    }
    let (old, new) = LineDifference.comparable(change.old?.value, change.new?.value, decodes: decodesValues)
    for line in LineDifference.lines(from: old, to: new) {
      switch line {
      case .removed(let text): show("-", written(text), TerminalStyle.bad)
      case .added(let text): show("+", written(text), TerminalStyle.good)
      case .kept(let text): show(" ", written(text))
      case .skipped(let old, let new): show("@@ ", Data("-\(old) +\(new) @@".utf8), TerminalStyle.dim)
      }
    }
  }
}

extension KeyChange {
  fileprivate var record: Record {
    func value(_ kv: KeyValue?) -> Records.Field { kv.map { .key($0.value) } ?? .nothing }
    func lease(_ kv: KeyValue?) -> Records.Field {
      kv.flatMap { $0.lease == 0 ? nil : .text(leaseText($0.lease)) } ?? .nothing
    }
    return [
      "change": .text(kind.rawValue), "key": .key(key), "value": value(new), "lease": lease(new),
      "prev value": value(old), "prev lease": lease(old),
    ]
  }
}
