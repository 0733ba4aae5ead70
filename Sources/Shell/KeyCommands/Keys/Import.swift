import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let `import` = Command(
    "import", group: .keys, summary: "Puts the keys from a file, a backup or another cluster",
    parameters: [Parameter("file", .file), Parameter("name", .key, optional: true, repeated: true)],
    flags: Plan.flags + KeyFileFlags.all + Flag.list(KeyFileFlags.allowsIncomplete, GlobalFlags.salvage),
    details: """
      Skips keys that already have the same value, so an interrupted import can simply be run again. Keys that are not
      in the file are left alone. A lease that has ended is granted anew, with the time to live from the file. Reads
      standard input if the file is -.

      The name and the first lines of the file show its format:

        ndjson       what export, `etcdctl get -w json` and `consul kv export` write
        json, yaml   a map; the names of nested maps are joined with /, and a list is stored as JSON
        env          lines of NAME=VALUE
        csv          a table whose header has the columns key and value

      Values stay as they are typed: 1.10, no and 007 are not converted. A file with an error writes nothing. From a
      pipe, records are written as they come, and an error says how many were.

      In place of the file, it takes a snapshot, a member's data folder, or context:NAME. Names limit it to those keys
      and all below them, and may be patterns as for `find`. See `help recovery`.

        import backup.db /app '/registry/*/shop/'
      """,
    examples: ["put /app/port 8080", "export /app/ backup.ndjson", "del /app/port", "import backup.ndjson"],
    effects: [.writesKeys, .readsInput],
    except: { .readsInput.when($0.words[0].text != "-" || $0.words.contains { $0.origin == .hereDocument }) }
  ) { invocation in
    let file = invocation.words[0]
    let document = file.text == "-" ? invocation.words.first { $0.origin == .hereDocument } : nil
    let names = invocation.words.dropFirst().filter { $0 != document }[...]
    if let document { invocation.session.push(ScriptReader(name: "-", text: document.bytes, line: document.line + 1)) }
    defer { if document != nil { invocation.session.pop() } }
    if let empty = names.first(where: \.bytes.isEmpty) {
      throw ShellError.badArguments("a name is empty", remedy: "to import every key, give no name", at: empty)
    }
    let selection = invocation.selection(of: names)
    let plan = Plan(invocation: invocation)
    let isGuarded = plan.isPreviewed
    var changes = ChangeSet(isRepeatable: false) { take in
      try await invocation.withKeySource(file) { source in
        var keys = source.pages(of: selection)
        var importing = Import(on: invocation.etcd, isGuarded: isGuarded, hasDistinctKeys: keys.hasDistinctKeys)
        var unused = Array(names.enumerated())
        while let page = try await keys.next() {
          unused.removeAll { name in page.contains { selection.selects($0.key, byName: name.offset) } }
          for step in try await importing.steps(to: page, lives: keys.lives) { try await take(step) }
        }
        try invocation.checkUnused(unused.map(\.element), of: names, in: file)
      }
    }
    // A name that selects nothing shows only at the end, and must fail the line before anything is written.
    if invocation.refusesIncomplete, names.count > 1, !isGuarded { changes = try await plan.survey(changes).changes }
    guard let outcome = plan.isDryRun ? try await plan.list(changes) : try await plan.carryOut(changes, as: "imported")
    else { return }
    let (summary, count) = (outcome.summary, outcome.summary.stepCount + outcome.summary.idleCount)
    if !plan.isDryRun || invocation.audience != .person {
      invocation.report(
        "\(keyCount(count)): \(summary[.create].count) new, \(summary[.overwrite].count) changed, \(summary.idleCount) the same already",
        ["keys": .count(count), "unchanged": .count(summary.idleCount)] + outcome.fields + [
          "dry run": .flag(plan.isDryRun)
        ])
    }
    if plan.isDryRun { invocation.console.writeErrorLine("this would \(summary.text)") }
  }
}

/// Finds the keys of a file that differ from the store's.
private struct Import {
  private let isGuarded: Bool
  private var leases: LeaseCache
  /// The fingerprints of the keys to write, and of their values. A file may name a key again before it is written. Nil if
  /// it doesn't.
  private var planned: [Int: Int]?

  /// - Parameter isGuarded: false overwrites keys as `put` does.
  init(on etcd: any Etcd, isGuarded: Bool, hasDistinctKeys: Bool) {
    self.isGuarded = isGuarded
    leases = LeaseCache(etcd: etcd)
    planned = hasDistinctKeys ? nil : [:]
  }

  /// - Parameter lives: the time to live of leases, to grant them again if they have ended.
  mutating func steps(to page: [KeyValue], lives: [Int64: Int64]) async throws -> [ChangeSet.Step] {
    let stored = try await leases.etcd.pairs(of: page.map(\.key))
    var steps: [ChangeSet.Step] = []
    steps.reserveCapacity(page.count)
    for var kv in page {
      var step = ChangeSet.Step()
      if kv.lease != 0, try await !leases.contains(kv.lease) {
        if let life = lives[kv.lease] {
          step.lease = .with { ($0.id, $0.ttl) = (kv.lease, life) }
          leases.add(kv.lease)
        } else {
          (kv.lease, step.remark) = (0, .withoutLease(kv.key))
        }
      }
      add(kv, replacing: stored[kv.key], to: &step)
      steps.append(step)
    }
    return steps
  }

  private mutating func add(_ kv: KeyValue, replacing stored: KeyValue?, to step: inout ChangeSet.Step) {
    let marks = planned.map { _ in (key: kv.key.fingerprint(), content: kv.value.fingerprint(with: kv.lease)) }
    if let marks, let earlier = planned?[marks.key] {
      if earlier == marks.content { return }
      step.changes = [KeyChange(key: kv.key, old: stored ?? KeyValue(), new: kv)]
    } else {
      if stored?.hasSameContent(as: kv) == true { return }
      step.changes = [KeyChange(key: kv.key, old: stored, new: kv)]
      if isGuarded { step.conditions = step.changes.map(\.condition) }
    }
    if let marks { planned?[marks.key] = marks.content }
  }
}
