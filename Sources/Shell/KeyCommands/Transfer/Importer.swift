import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import Platform
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage

/// Computes the changes of an import. `import` writes them, and its dry run and `diff --with` show them.
struct Importer {
  /// Values up to this size are assumed to fit any server's request limit.
  private static let smallValueMax = 4 << 10

  private let invocation: Invocation
  private let source: Word
  private let document: Word?
  private let names: [Word]
  private let selection: KeySelection
  private let renaming: Renaming
  private let layout: MapLayout
  let prunes: Bool
  private let limit: DeletionLimit

  init(_ options: ImportOptions, for invocation: Invocation) throws(ShellError) {
    self.invocation = invocation
    source = options.source
    document = options.document
    names = options.names
    selection =
      options.isPrefix
      ? KeySelection(prefix: options.names.first?.data ?? Data()) : invocation.selection(of: options.names[...])
    let strip = invocation[KeyFileFlags.strip]
    let into = invocation[KeyFileFlags.into]
    renaming = Renaming(
      strip: strip, into: into.isEmpty && !strip.isEmpty ? Data(invocation.viewpoint.directory) : into)
    layout = options.layout
    prunes = options.prunes
    limit = options.limit
    // Refuse an empty --into, because it may come from an unset variable.
    if renaming.isNone, let word = invocation.word(of: KeyFileFlags.into) {
      throw .badArguments(
        "--into is empty", cause: "the keys would keep their original names, and could overwrite existing keys",
        remedy: "give --into a directory such as /restored, or omit --into to keep the original key names", at: word)
    }
  }

  /// Opens the source, and calls `body` with the scope, the selected keys, and the source's store (nil for a file).
  private func withScope(
    checksFileFirst: Bool, _ body: (ImportScope, inout ImportScope.ImportedKeys, (any Etcd)?) async throws -> Void
  ) async throws {
    if let document { invocation.session.push(ScriptReader(name: "-", text: document.bytes, line: document.line + 1)) }
    defer { if document != nil { invocation.session.pop() } }
    try await invocation.withKeySource(source, checksFileFirst: checksFileFirst) { source in
      let scope = ImportScope(renaming, names: names, selecting: selection, invocation.filter, in: source)
      var keys = scope.keys(of: source)
      let sourceStore: (any Etcd)? = if case .store(let etcd, _) = source { etcd } else { nil }
      try await body(scope, &keys, sourceStore)
    }
  }

  // MARK: The changes

  /// The import's steps, one for each key. If `isGuarded` is true, a write requires that its key is still as it was
  /// read; otherwise it overwrites the key as `put` does. With `--prune`, all steps are guarded.
  ///
  /// - Parameter isReadFirst: true if the caller takes all steps before it writes any.
  func changes(isGuarded: Bool, isReadFirst: Bool = false, at revision: Int64 = 0) -> ChangeSet {
    let changes = ChangeSet(isRepeatable: false) { takeUnchecked in
      try await withScope(checksFileFirst: !prunes) { scope, keys, sourceStore in
        var trace = RenamingTrace(from: renaming.strip, to: renaming.into, isCopy: false, by: invocation)
        let uses = document.map(VariableUses.init)  // The variables in a here-document, which may be secrets.
        func take(_ step: ChangeSet.Step) async throws {
          for change in step.changes {
            guard let value = change.new?.value else { continue }
            // Keep track of secrets, because --strip may remove the word in the key that marks the value as secret.
            if !renaming.strip.isEmpty { trace.add(value, at: change.key) }
            if let uses { invocation.traceWrite(of: value, to: change.key, from: uses.variables(in: value)) }
          }
          try await invocation.warnOfDeletionMarks(in: step, from: sourceStore)
          try await takeUnchecked(step)
        }
        if prunes {
          let targets = scope.targets(on: invocation.etcd, at: revision, isConfined: true)
          return try await prune(targets, to: &keys, take)
        }
        var puts = PutPlanner(for: invocation, layout, isGuarded: isGuarded, hasDistinctKeys: keys.isAscending)
        var leasedWithoutTTL = keys.leasedWithoutTTL
        var mayHaveWritten = false
        // Look up unsorted keys at one revision, so as not to read the import's own writes. Don't do so for a pipe,
        // which may deliver a key long after its stored value has changed.
        var lookup = KeyLookup(on: invocation.etcd, at: revision, keepsRevision: !isPipe && !keys.isAscending)
        while true {
          let group = await PageGroup(from: &keys, isPipe: isPipe)
          try await lookup.prefetch(group.pages.flatMap { $0.keys.map(\.key) })
          for (page, leaseTTLs) in group.pages {
            let stored = try await lookup.pairs(of: page.map(\.key))
            // Check these before the first write, but after the first read, which shows whether the server is kine.
            try await puts.checkLeases(of: exchange(&leasedWithoutTTL, with: []), leaseTTLs: [:])
            try await puts.checkLeases(of: page, leaseTTLs: leaseTTLs)
            // Once keys have been written, stopping would leave half an import. Such a key is then only left out.
            if !mayHaveWritten { try puts.checkDetachment(of: page) { stored[$0] } }
            mayHaveWritten = !isGuarded && !isReadFirst
            for kv in keys.isAscending ? page : Self.withRepetitionsLast(page) {
              try await take(try await puts.step(to: kv, replacing: stored[kv.key], leaseTTLs: leaseTTLs))
            }
          }
          if let failure = group.failure { throw failure }
          if group.isLast { break }
        }
        try checkComplete(keys)
        guard puts.detachedKeys.count > 0 else { return }
        guard invocation.isDiff else { return try invocation.warn(puts.detachedKeys.detachmentNote) }
        invocation.note("an import needs --skip-leased or --yes for the keys with a lease: \(puts.detachedKeys.listed)")
      }
    }
    return invocation.checkingExclusions(of: changes, expectsNewNames: true)
  }

  /// Wraps the changes with a memory limit, for a caller that keeps them all.
  func limitingMemory(of changes: ChangeSet) -> ChangeSet {
    ChangeSet(isRepeatable: false) { take in
      var meter = InputMeter(sourceName)
      try await changes.walk { step in
        try meter.add(step)
        try await take(step)
      }
    }
  }

  /// Puts every key's first value first, then all second values, and so on. This order keeps each key's history and
  /// needs the fewest transactions, because a transaction can write a key only once.
  private static func withRepetitionsLast(_ page: [KeyValue]) -> [KeyValue] {
    var counts = [Int: Int](minimumCapacity: page.count)
    let rounds = page.map { kv in
      let fingerprint = kv.key.fingerprint()
      let round = counts[fingerprint] ?? 0
      counts[fingerprint] = round + 1
      return round
    }
    if counts.count == page.count { return page }
    return page.indices.sorted { rounds[$0] < rounds[$1] }.map { page[$0] }
  }

  /// Throws if `--prune` may not make these deletions. `keptCount` is the number of stored keys that are in the source.
  private func checkDeletions(_ deletions: [KeyChange], keptCount: Int, by keys: some KeyPages) throws(ShellError) {
    let submodule = keys.missingSubmodules.first { directory in deletions.contains { $0.key.starts(with: directory) } }
    if let submodule, !invocation[KeyFileFlags.allowsEmpty] {
      throw ShellError(
        "--prune would delete the keys under \(Quoting.quoted(submodule))",
        cause: "their directory in \(sourceName) is a Git submodule that is not checked out",
        remedy: "run `git submodule update --init`, or add --allow-empty to delete the keys",
        status: ExitStatus.invalidInput)
    }
    let sample = deletions.reduce(into: ChangeSet.Sample()) { $0.add($1.key) }
    if keys.mayBeTruncated, !invocation[KeyFileFlags.allowsIncomplete] {
      let problem = "\(sourceName) does not end with a newline, so it may be truncated"
      guard deletions.isEmpty || invocation.isDiff else {
        throw ShellError(
          problem, cause: "--prune would delete \(sample.listed)",
          remedy: "if the source is complete, end it with a newline or add --allow-incomplete",
          status: ExitStatus.invalidInput)
      }
      try invocation.session.notePossibleMistake(Warning(problem))
    }
    try limit.check(sample, of: keptCount + deletions.count, noun: "key", for: invocation)
  }

  /// Produces the steps of `--prune`, but only after the whole source has been read and checked.
  private func prune(
    _ targets: StoredKeys, to keys: inout ImportScope.ImportedKeys, _ take: (ChangeSet.Step) async throws -> Void
  ) async throws {
    var changes = [KeyChange]()
    var deletions = [KeyChange]()
    var leased = [Data]()
    let skipsLeased = LeasedKeys(for: invocation) == .skip
    var leaseConflicts = ChangeSet.Sample()
    let skipped = keys.skipped  // Keys under these names, such as hidden files, are not deleted.
    var meter = InputMeter(
      "the difference between \(sourceName) and the stored keys", remedy: "import or prune one directory at a time")
    let sameCount = try await keys.compare(with: targets, by: layout.isSame) { change, _ in
      try meter.add(change)
      if let stored = change.old, stored.lease != 0 {
        if change.kind == .delete || skipsLeased { return leased.append(change.key) }
        leaseConflicts.add(change.key)
      }
      if change.kind != .delete {
        changes.append(change)
      } else if !skipped.contains(where: { DirectoryPath.prefix(of: change.key).starts(with: $0) }) {
        deletions.append(change)
      }
    }
    try checkComplete(keys)
    // Refuse a source that shares no key with the target, such as an error page. One deletion may just be a rename.
    let isUnrelated = sameCount == 0 && changes.allSatisfy { $0.kind == .create } && deletions.count > 1
    var refusal: ShellError?
    if isUnrelated, !invocation[KeyFileFlags.allowsEmpty] {
      refusal = ShellError(
        """
        \(sourceName) has no key in common with the target, so --prune would delete all \(deletions.count) existing \
        keys
        """,
        cause: changes.first.map {
          """
          for example, the source has \(Quoting.quoted($0.key)), but the target has \
          \(Quoting.quoted(deletions[0].key))
          """
        },
        remedy: "check the source and the flags, or add --allow-empty to replace all the keys",
        status: ExitStatus.invalidInput)
    } else if leaseConflicts.count > 0 {
      refusal = ShellError(
        "\(sourceName) would change keys that are attached to a lease: \(leaseConflicts.listed)",
        cause: "keys with a lease usually belong to running programs, so --prune never changes them",
        remedy: "add --skip-leased to leave these keys alone, or overwrite them with --yes and without --prune",
        status: ExitStatus.invalidInput)
    } else {
      do throws(ShellError) {
        let keptCount = sameCount + changes.count { $0.kind != .create }
        try checkDeletions(deletions, keptCount: keptCount, by: keys)
      } catch {
        refusal = error
      }
    }
    // `import` fails now. Its dry run and `diff` first show the differences, and report the refusal at the end.
    if let refusal, !invocation.isDiff, !invocation[DryRun.flag] { throw refusal }

    // Put the largest value first. The first write is sent alone, so nothing is written if the server refuses its size.
    let sizes = changes.map { $0.new!.value.count }
    if let size = sizes.max(), size > Self.smallValueMax, let index = sizes.firstIndex(of: size) {
      changes.insert(changes.remove(at: index), at: 0)
    }
    var puts = PutPlanner(for: invocation, layout, isGuarded: true, hasDistinctKeys: true)
    try await puts.checkLeases(of: changes.compactMap { $0.new?.lease == 0 ? nil : $0.new }, leaseTTLs: keys.leaseTTLs)
    for _ in 0..<sameCount { try await take(ChangeSet.Step()) }  // An empty step counts as an unchanged key.
    for key in leased { try await take(ChangeSet.Step(remark: .hasLease(key))) }
    for change in changes {
      try await take(try await puts.step(to: change.new!, replacing: change.old, leaseTTLs: keys.leaseTTLs))
    }
    // Delete last, so that an import that stops halfway leaves too many keys rather than too few.
    for deletion in deletions {
      var step = ChangeSet.Step.guarded(deletion)
      step.isFinal = true
      try await take(step)
    }
    guard let refusal = refusal?.rewording({ "the import would be refused: \($0)" }) else { return }
    guard invocation.flags[Command.exitCodeFlag] else { throw refusal }
    try invocation.warn(refusal.inOwnWords.message)
  }

  /// Visits each key that differs, with the stored pair as the old side and the revision at which that was read.
  /// Returns false if neither side has a key.
  func compare(at revision: Int64, _ visit: (KeyChange, _ revision: Int64) -> Void) async throws -> Bool {
    var hasKeys = false
    // The check learns whether the file is sorted, in which case it needn't be held in memory.
    try await withScope(checksFileFirst: true) { scope, keys, _ in
      let targets = scope.targets(on: invocation.etcd, at: revision, isConfined: false)
      let sameCount = try await keys.compare(with: targets, by: layout.isSame) { change, revision in
        hasKeys = true
        visit(change, revision)
      }
      hasKeys = hasKeys || sameCount > 0
      try reportRenamingProblems(in: keys)
      if keys.count == 0, hasKeys { try invocation.warn("\(sourceName) has none of the keys being compared") }
    }
    return hasKeys
  }

  // MARK: What the source lacks

  private var sourceName: String { source.text == "-" ? "standard input" : source.shown }

  private var isPipe: Bool {
    var status = stat()
    return ["-", "/dev/stdin"].contains(source.text)
      || (stat(source.text, &status) == 0 && status.st_mode & S_IFMT == S_IFIFO)
  }

  private func reportRenamingProblems(in keys: ImportScope.ImportedKeys) throws(ShellError) {
    if keys.outside.count > 0 {
      invocation.note("keys outside \(Quoting.quoted(renaming.strip)) are skipped: \(keys.outside.listed)")
    }
    if invocation.isGiven(KeyFileFlags.into), invocation[KeyFileFlags.into].isEmpty {
      try invocation.warn("--into is empty, so the keys keep their original names")
    }
    if !renaming.strip.isEmpty, keys.leased.count > 0 {
      invocation.note(
        """
        these keys share their leases with the keys that they were copied from, and will expire at the same \
        time: \(keys.leased.listed)
        """)
    }
    if let key = keys.doubled, let name = renaming.newName(of: key) {
      try invocation.warn(
        """
        \(Quoting.quoted(key)) becomes \(Quoting.quoted(name)); add `--strip \(Quoting.quoted(renaming.into))` to \
        keep the original name
        """
      )
    }
  }

  /// Throws or warns if the source has no keys at all, or has no key for one of the names on the command line.
  private func checkComplete(_ keys: ImportScope.ImportedKeys) throws(ShellError) {
    try reportRenamingProblems(in: keys)
    if prunes, keys.content == .nothing, isPipe {
      throw ShellError(
        "no data was received from \(sourceName)",
        cause: "the program that writes to the pipe may have failed, so nothing was pruned",
        remedy: "if the source really has no keys, make the program print {}, as `export --format json` does",
        status: ExitStatus.invalidInput)
    }
    let overrideFlag = prunes ? "--allow-empty" : "--allow-incomplete"
    let isAllowed = invocation[prunes ? KeyFileFlags.allowsEmpty : KeyFileFlags.allowsIncomplete]
    if selection.hasNames, let first = keys.unused.first, !(prunes && isAllowed) {  // A name matched nothing.
      let message =
        "\(sourceName) has no key at or below \(keys.unused.map { names[$0].shown }.joined(separator: " or "))"
      guard keys.unused.count == names.count || invocation.refusesIncomplete else {
        return try invocation.warn(message)
      }
      let name = names[first]
      let directory = renaming.strip.isEmpty ? renaming.into : renaming.strip
      var remedy =
        if directory.first == DirectoryPath.separator, name.bytes.first != DirectoryPath.separator {
          "specify the full key name, such as \(Quoting.quoted(directory + name.bytes))"
        } else if prunes {
          """
          a name must match a whole key or directory; append * to match a prefix, or add --allow-empty to delete the \
          existing keys under that name
          """
        } else {
          "a name must match a whole key or directory; append * to match a prefix"
        }
      if directory.isEmpty, !prunes, keys.content == .text { remedy += "; to import into a directory, use --into" }
      throw ShellError(message, remedy: remedy, at: name)
    }
    guard keys.count == 0 else { return }
    let isStripped = !renaming.strip.isEmpty
    let message =
      if isStripped {
        "\(sourceName) has no key below \(Quoting.quoted(renaming.strip))"
      } else if keys.content == .text {
        "\(sourceName) has no keys"
      } else {
        "\(sourceName) is empty"
      }
    // A deliberately empty source, such as `{}`, gets only a warning, unless a flag depends on it having keys.
    let needsKeys = prunes || isStripped || invocation.flags[Command.exitCodeFlag]
    if keys.isExplicitlyEmpty, !needsKeys { return try invocation.warn(message) }
    let isErrorByDefault = isStripped || keys.content == .text || invocation.refusesIncomplete
    guard isErrorByDefault, !isAllowed, !invocation[KeyFileFlags.allowsEmpty] else {
      return try invocation.warn(message)
    }
    throw ShellError(
      message, cause: prunes ? "--prune would delete every key in the target" : nil,
      remedy: "add \(overrideFlag) to accept a source without keys", status: ExitStatus.invalidInput)
  }
}
