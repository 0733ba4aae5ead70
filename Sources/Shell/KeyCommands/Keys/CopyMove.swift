import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  static let ifRevision = Flag.integer(
    "if-rev", "overwrite a key only if it has not changed after this revision; use 0 to never overwrite")
  private static let sourceAndDestination = [Parameter("key", .key), Parameter("new_key", .key, .receives)]

  package static let cp = Command(
    "cp", group: .keys, summary: "Copies a key, or all keys with a prefix", parameters: sourceAndDestination,
    flags: Flag.list(Scope.prefix, Scope.exclusions, Scope.optionalExclusions, ifRevision) + Plan.flags,
    details: """
      Copies the value to new_key, overwriting any existing value. If new_key ends with a slash, the key is copied
      into that directory. The copy is not attached to a lease.

      With -r or --prefix, new_key replaces the old directory or prefix, even if it ends with a slash. To keep a
      directory's name, repeat it: `cp -r /svc/billing /archive/billing`.
      """,
    examples: ["put /app/port 8080", "cp /app/port /app/old-port", "cp --prefix /app/ /copy/"],
    effects: [.readsKeys, .writesKeys]
  ) { invocation in
    try await Transfer(invocation: invocation).run(isMove: false)
  }

  package static let mv = Command(
    "mv", group: .keys, summary: "Renames a key, or all keys with a prefix", parameters: sourceAndDestination,
    flags: Flag.list(Scope.prefix, Scope.exclusions, Scope.optionalExclusions, ifRevision) + Plan.flags,
    details: """
      Renames the key to new_key, overwriting any existing value. If new_key ends with a slash, the key is moved into
      that directory. Each key moves atomically and keeps its lease, but moving many keys can take several
      transactions.

      With -r or --prefix, new_key replaces the old directory or prefix, even if it ends with a slash. To keep a
      directory's name, repeat it: `mv -r /svc/billing /archive/billing`.
      """,
    examples: ["put /app/port 8080", "mv /app/port /app/http-port", "mv --prefix /app/ /web/"], effects: .writesKeys
  ) { invocation in
    try await Transfer(invocation: invocation).run(isMove: true)
  }
}

/// The work of `cp` and `mv`.
private struct Transfer {
  let invocation: Invocation
  private var destinationWord: Word { invocation.words[1] }

  /// Writes each key under its new name, and reports how many there were.
  func run(isMove: Bool) async throws {
    let old = invocation.words[0].data
    let isPrefix = invocation[Scope.prefix]
    let destination = destinationWord.data
    let isIntoDirectory = !isPrefix && destination.last == DirectoryPath.separator
    let name = old.split(separator: DirectoryPath.separator, omittingEmptySubsequences: false).last ?? Data()
    let new = destination + (isIntoDirectory ? name : Data())
    // `cp` can read from a past revision. Source and destination may then overlap, as writes don't change the past.
    let pastRevision = isMove ? 0 : invocation.viewpoint.revision  // 0 means the current revision.
    if isPrefix, pastRevision == 0, old != new { try refuseOverlap(old, new) }
    if old == new, pastRevision == 0 {
      throw ShellError.badArguments("the source and the destination are the same key", at: destinationWord)
    }
    try refuseDotSegments()
    try await invocation.refuseIfBothKeyAndDirectory(at: [pastRevision])
    let maxModRevision =
      try invocation.isGiven(Command.ifRevision) ? invocation.count(Command.ifRevision) : nil
    let isOneKeyAtPrompt = !isPrefix && invocation.isTypedAtPrompt
    let target = isOneKeyAtPrompt ? try await existingTarget(new, isIntoDirectory: isIntoDirectory) : nil
    if maxModRevision == 0, target != nil {
      throw ShellError("\(invocation.quoted(new)) already exists", remedy: "to overwrite the key, omit --if-rev 0")
    }
    // Confirm a prefix, a write to Kubernetes' keys, and overwriting a key that the command line doesn't name in full.
    let overwritesUnnamedKey = isIntoDirectory && target != nil
    let plan = Plan(
      invocation: invocation, needsConfirmation: isPrefix || overwritesUnnamedKey || Registry.contains(new))
    let revision = try await plan.baseRevision()
    let lookup = try await TargetLookup(
      for: isPrefix ? KeyRange(prefix: new) : KeyRange(key: new), in: plan, foundAtPrompt: target)
    let loop = RunningLoop.current
    let changes = ChangeSet { take in
      // Passing `afterCompaction` lets the scan resume at a later revision. This is safe: each write checks its source.
      var scan = FilteredScan(
        isPrefix ? KeyRange(prefix: old) : KeyRange(key: old), invocation.filter, on: invocation.etcd,
        at: pastRevision == 0 ? revision : pastRevision, afterCompaction: {})
      var trace = RenamingTrace(from: old, to: new, isCopy: true, by: invocation)  // Keeps secret values masked.
      while let page = try await scan.next() {
        let names = page.map { new + $0.key.dropFirst(old.count) }
        let targets = try await lookup.targets(among: names, at: revision, by: invocation)
        for (kv, name) in zip(page, names) {
          if let loop, try !loop.claim(.key(Array(name)), isMove: isMove) { try await refuseReplacing(name, in: loop) }
          trace.add(kv.value, at: name)
          let source = KeyChange(key: kv.key, old: kv)  // The source's deletion. A copy uses only its condition.
          let target = KeyChange(
            key: name, old: targets[name], new: KeyValue(name, kv.value, lease: isMove ? kv.lease : 0))
          var conditions = pastRevision == 0 ? [source.condition] : []
          if let maxModRevision {
            if plan.isPreviewed, (target.old?.modRevision ?? 0) > maxModRevision {
              throw ShellError(
                "\(invocation.quoted(name)) was modified after revision \(maxModRevision)",
                cause: "the --if-rev condition failed, so nothing was written")
            }
            conditions.append(
              .with {
                $0.key = name
                $0.target = .mod
                $0.result = .less
                $0.modRevision = min(maxModRevision, .max - 1) + 1  // etcd has no `<=`. `min` avoids overflow.
              })
          } else if plan.isPreviewed {
            // The target must still be as it was shown. Without a preview, it is overwritten unconditionally.
            conditions.append(target.condition)
          }
          let step = ChangeSet.Step(changes: isMove ? [target, source] : [target], conditions: conditions)
          try await invocation.warnOfDeletionMarks(in: step, from: nil)
          try await take(step)
        }
      }
      if scan.count == 0 { throw await invocation.missingKey(old, at: scan.revision) }
    }
    if isMove { try await plan.informOfUndoLimit(before: changes) }
    let done = isMove ? "moved" : "copied"
    let outcome = try await plan.carryOut(changes, as: done) {
      if isMove, isPrefix { try await plan.refuseNewKeys(in: KeyRange(prefix: old), after: revision) }
    }
    guard var outcome else { return }
    if case .unknown = lookup { outcome.areOverwritesKnown = false }
    let count = outcome.summary.stepCount
    let destinationText =
      invocation.personTypesAndReads && !invocation.printsFields ? " to \(Quoting.name(new, isKey: !isPrefix))" : ""
    invocation.report("\(keyCount(count)) \(done)\(destinationText)", ["keys": .count(count)] + outcome.fields)
    // Skip the notes for a script that reads JSON: it has the counts, and may parse stdout and stderr together.
    if invocation.printsFields, !invocation.isTypedAtPrompt { return }
    if invocation.session.stagedOverlay != nil { return }  // The loop's question has these facts.
    if !plan.isPreviewed { reportOverwritten(outcome.summary[.overwrite]) }
    if outcome.summary.detached.count > 0 { invocation.note(outcome.summary.detached.detachmentNote) }
  }

  /// Throws unless the key that an earlier item of a loop has written is gone again.
  private func refuseReplacing(_ name: Data, in loop: RunningLoop) async throws {
    if !invocation[DryRun.flag], (try? await invocation.etcd.pairs(of: [name]).isEmpty) == true { return }
    throw ShellError.badArguments(
      "\(invocation.command.name) would replace \(invocation.quoted(name)), which an earlier item has written",
      remedy: loop.remedyForSharedKey, at: destinationWord)
  }

  private func reportOverwritten(_ keys: ChangeSet.Sample) {
    if keys.count == 1, invocation.isTypedAtPrompt {
      invocation.inform("\(Quoting.name(keys.first[0])) was overwritten; `undo` restores its previous value")
    } else if keys.count > 0 {
      invocation.note("overwrote \(keyCount(keys.count)): \(keys.listed)")
    }
  }

  /// Returns the key that would be replaced. Without --if-rev, throws if `name` is a directory that lacks its slash.
  private func existingTarget(_ name: Data, isIntoDirectory: Bool) async throws -> KeyValue? {
    // Ignore read errors, because a user may write a key without the right to read it.
    if let found = try? await invocation.etcd.pair(name).kv { return found }
    guard !isIntoDirectory, !invocation.isGiven(Command.ifRevision),
      (try? await invocation.etcd.isDirectoryEmpty(name)) == false
    else { return nil }
    throw ShellError(
      "\(invocation.quoted(name)) is a directory",
      remedy: """
        add a slash to put the key inside the directory (or --if-rev 0 to create a key with the directory's name)
        """,
      run: invocation.correctedLines(replacing: [1: name + [DirectoryPath.separator]]),
      status: ExitStatus.conditionFailed, at: destinationWord)
  }

  /// Refuses `.` and `..` segments that would become part of the key, unless --if-rev is given. Such segments refer to
  /// directories only at the start of a name, and only after `cd`.
  private func refuseDotSegments() throws(ShellError) {
    let listed = destinationWord.itemParts.filter(\.kind.isFullName)  // The dots of a listed name are already in it.
    let segments = destinationWord.bytes.split(separator: DirectoryPath.separator).filter { segment in
      !listed.contains { $0.range.overlaps(segment.indices) }
    }
    guard segments.contains(where: { $0.elementsEqual(".".utf8) || $0.elementsEqual("..".utf8) }),
      !invocation.isGiven(Command.ifRevision)
    else { return }
    throw .badArguments(
      "the dots in \(destinationWord.shown) would become part of a key's name",
      cause: ". and .. refer to directories only at the start of a name, and only after you have used `cd`",
      remedy: "specify the destination directory with a trailing slash, or add --if-rev 0 to keep the dots in the name",
      at: destinationWord)
  }

  private func refuseOverlap(_ old: Data, _ new: Data) throws(ShellError) {
    func overlap(_ one: Data, _ other: Data) -> Bool { one.starts(with: other) || other.starts(with: one) }
    guard overlap(old, new) else { return }
    let isNested = overlap(DirectoryPath.prefix(of: old), DirectoryPath.prefix(of: new))
    throw .badArguments(
      "the source and destination prefixes overlap",
      remedy: isNested
        ? "do this in two steps, through a temporary prefix that does not overlap either prefix"
        : "end both prefixes with a slash, as in /app/ /app2/",
      at: destinationWord)
  }
}
