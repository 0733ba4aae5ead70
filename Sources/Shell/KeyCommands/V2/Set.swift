import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

// The writing commands of etcdctl v2, on the v3 store. Keys are stored as typed.

extension Command {
  private static let keyAndValue = [Parameter("key", .key, .creates), Parameter("value", .value)]

  fileprivate static let swapWithValue = Flag.bytes("swap-with-value", "write only if the key has this value")
  fileprivate static let swapWithIndex = Flag.integer(
    "swap-with-index", "write only if the key was last modified at this revision")

  package static let set = Command(
    "set", group: .v2, summary: "Sets a key and prints the new value",
    no: .marked { $0.flags.isGiven(swapWithValue) || $0.flags.isGiven(swapWithIndex) }, parameters: keyAndValue,
    flags: [PutFlags.timeToLive, swapWithValue, swapWithIndex],
    details: "Fails with exit status 4 if a condition is not met (error 101) or the key is missing (error 100).",
    examples: ["set /app/port 8080", "set /app/port 8081 --swap-with-value 8080"], effects: .writesKeys, output: .plain,
    options: SetOptions.self
  ) { options, invocation in
    let writer = V2Writer(invocation: invocation)
    try writer.refuseSettingNameAsKey()
    writer.traceComparison(with: swapWithValue)
    try await writer.write(options.condition)
  }

  package static let mk = Command(
    "mk", group: .v2, summary: "Creates a key, and prints its value", no: .marked, parameters: keyAndValue,
    flags: [PutFlags.timeToLive],
    details: "Fails with error 105 and exit status 4 if the key exists.", examples: ["mk /app/id 17"],
    effects: .writesKeys, output: .plain
  ) { invocation in
    try await V2Writer(invocation: invocation).write(.modified(0))  // Only a missing key has revision 0.
  }

  package static let update = Command(
    "update", group: .v2, summary: "Updates an existing key and prints the new value", no: .marked,
    parameters: keyAndValue,
    flags: [PutFlags.timeToLive], details: "Fails with error 100 and exit status 4 if the key is missing.",
    examples: ["set /app/port 8080", "update /app/port 8081"], effects: .writesKeys, output: .plain
  ) { invocation in
    try await V2Writer(invocation: invocation).write(.exists)
  }

  private static let isRecursive = Flag.scope("recursive", short: "r", "remove the directory and everything in it")
  fileprivate static let withValue = Flag.bytes("with-value", "remove only if the key has this value")
  fileprivate static let withIndex = Flag.integer(
    "with-index", "remove only if the key was last modified at this revision")

  package static let rm = Command(
    "rm", group: .v2, summary: "Removes a key or, with --recursive, a directory", no: .marked,
    parameters: [Parameter("key", .key, .changes).repeatedAtPrompt],
    flags: Flag.list(isRecursive, withValue, withIndex) + Plan.deletionFlags,
    details: """
      Prints the deleted value, unless it is a secret. Fails with error 100 and exit status 4 if the key is missing.

      At the prompt, you can specify several names. rm then lists the keys and asks for confirmation.
      """,
    examples: ["set /app/port 8080", "rm /app/port"], effects: .writesKeys, output: .plain, options: RemoveOptions.self
  ) { options, invocation in
    let writer = V2Writer(invocation: invocation)
    writer.traceComparison(with: withValue)
    // Refuse a name that is both a key and a directory, unless a condition shows that the key is meant.
    for index in invocation.words.indices where options.condition == nil {
      try await invocation.refuseIfBothKeyAndDirectory(inArgument: index)
    }
    if invocation.words.count > 1 || !invocation.filter.isEmpty {
      if options.condition == nil { return try await Removal(Plan(invocation: invocation)).run() }
      throw ShellError.badArguments("--with-value and --with-index apply to only one key", at: invocation.words.last)
    }
    let key = Data(invocation.words[0].bytes)
    if let scope = [isRecursive, Scope.prefix].first(where: { invocation[$0] }) {
      for flag in Flag.list(withValue, withIndex) where invocation.isGiven(flag) {
        throw invocation.conflict(of: scope, with: flag)
      }
      return try await writer.removeDirectory(key)
    }
    try await writer.remove(key, when: options.condition ?? .exists)
  }
}

private struct SetOptions: CommandOptions {
  let condition: WriteCondition?

  init(_ arguments: some Arguments) throws {
    condition = try arguments.condition(value: Command.swapWithValue, index: Command.swapWithIndex)
  }
}

private struct RemoveOptions: CommandOptions {
  let condition: WriteCondition?

  init(_ arguments: some Arguments) throws {
    condition = try arguments.condition(value: Command.withValue, index: Command.withIndex)
    if let index = arguments.given(Command.withIndex), index < 1 {
      throw ShellError(
        "--with-index must be at least 1, but is \(index)", at: arguments.word(of: Command.withIndex))
    }
  }
}

extension Arguments {
  /// The condition from one of two flags; nil if neither was given.
  fileprivate func condition(value: TypedFlag<[UInt8]>, index: TypedFlag<Int64>) throws -> WriteCondition? {
    if isGiven(value), isGiven(index) { throw conflict(of: value, with: index) }
    if let revision = given(index) { return .modified(revision) }
    return given(value).map { .value(Data($0)) }
  }
}

/// Writes and removes keys with the conditions, errors and output of etcdctl v2.
private struct V2Writer {
  let invocation: Invocation
  private var keyWord: Word { invocation.words[0] }
  private var valueWord: Word { invocation.words[1] }

  /// Refuses `set readonly on`, which would look like it changed the setting but would only write a key.
  func refuseSettingNameAsKey() throws(ShellError) {
    guard invocation.session.mode != .oneShot else { return }  // A single command has no settings to change.
    for setting in Setting.all
    where keyWord.bytes == invocation.viewpoint.key(Array(setting.name.utf8))
      && setting.values.contains(valueWord.text)
    {
      throw .badArguments(
        "`set` writes keys, but \(setting.name) is the name of a setting",
        remedy: "use `put` to write a key with this name, or `:set` to change the setting",
        run: [":set \(setting.name) \(valueWord.text)"], at: keyWord)
    }
  }

  /// Treats the key as secret if `flag` compares it with a secret variable.
  func traceComparison(with flag: TypedFlag<[UInt8]>) {
    guard let value = invocation.given(flag), let word = invocation.word(of: flag) else { return }
    invocation.traceComparison(of: keyWord.data, with: Data(value), from: word.tracedValues)
  }

  /// Writes the key if the condition holds, and prints the value; otherwise throws.
  func write(_ condition: WriteCondition?) async throws {
    var request = PutRequest()
    request.key = Data(keyWord.bytes)
    request.value = Data(valueWord.bytes)
    if valueWord.origin == .variable { try invocation.refuseRecord(request.value, of: request.key) }
    let variables = valueWord.tracedValues
    invocation.traceWrite(of: valueWord, to: request.key)
    try refuseMask(for: request.value, at: request.key)
    switch try await invocation.put(request, when: condition, leasedFor: try invocation.timeToLive()) {
    case nil: break  // A dry run.
    case .done(let response):
      try await invocation.show(.put(response)) {
        invocation.willPrint(variables: variables)
        try await invocation.show(echo(of: request.value, at: request.key))
      }
    case .refused(let current, let revision):
      throw condition!.failure(of: request.key, current, in: invocation).error(
        at: revision, word: keyWord)
    }
  }

  /// The written or deleted value, as etcdctl v2 prints it.
  private func echo(of value: Data, at key: Data) -> CommandOutput {
    invocation.willPrint([KeyValue(key, value)])
    let shown = hides(value, at: key) ? Data(Secrets.mask.utf8) : value
    return .range(.with { $0.kvs = [.with { $0.value = shown }] }, valueOnly: true)
  }

  /// A secret is hidden, since the user asked only for a change. etch's `|` and `>` ask for the value itself.
  private func hides(_ value: Data, at key: Data) -> Bool {
    invocation.audience != .etcdctl && !invocation.console.isRedirected
      && invocation.secretPolicy.hides(value, named: key, on: invocation.evidenceToHide)
  }

  private var needsValue: Bool {
    invocation.isOutputAResult && invocation.format == .simple && !invocation.showsSecrets
  }

  private func refuseMask(for value: Data, at key: Data, leaving state: String = "nothing was changed")
    throws(ShellError)
  {
    guard needsValue, hides(value, at: key) else { return }
    throw .badArguments(
      "\(invocation.command.name) would print \(Secrets.mask) to a pipe or file instead of the value; \(state)",
      cause: "the value may be a secret",
      remedy: "add `> /dev/null` to discard the output, or --show-secrets if the caller needs the value")
  }

  func remove(_ key: Data, when condition: WriteCondition) async throws {
    if invocation[DryRun.flag] {
      let request = TxnRequest.with {
        $0.compare = [condition.compare(key)]
        $0.success = [KeyChange(key: key).operation]
      }
      try await Plan(invocation: invocation).showDryRun(
        of: try await TransactionPreview(of: request, on: invocation.etcd).changes)
      return
    }
    if needsValue, let kv = try await invocation.etcd.readablePair(key, at: 0), condition.compare(key).holds(for: kv) {
      try refuseMask(for: kv.value, at: key)
    }
    switch try await invocation.etcd.delete(key, when: condition) {
    case .done(let response):
      // Another client may have stored a secret since the check.
      for kv in response.prevKvs { try refuseMask(for: kv.value, at: key, leaving: "the key was deleted") }
      // A real deletion's JSON is etcd's exact response, but that of a dry run is a preview.
      var shown = response
      for index in shown.prevKvs.indices where invocation.session.settings.writes.isDryRun {
        if hides(shown.prevKvs[index].value, at: key) { shown.prevKvs[index].value = Data(Secrets.mask.utf8) }
      }
      try await invocation.show(.deleteRange(shown)) {
        var heading = "PrevNode.Value: "
        if invocation.personReadsResults {
          let deletion = "deleted \(Quoting.name(key, isKey: true))"
          let isHidden = response.prevKvs.contains { hides($0.value, at: key) }
          if isHidden { return invocation.console.writeLine(deletion) }
          heading = "\(deletion); its value was: "
        }
        invocation.console.write(heading)
        for kv in response.prevKvs { try await invocation.show(echo(of: kv.value, at: key)) }
      }
    case .refused(let current, let revision):
      if current == nil, try await !invocation.etcd.isDirectoryEmpty(key) {
        throw Removal.directoryError(key, at: revision, word: keyWord)
      }
      throw condition.failure(of: key, current, in: invocation).error(at: revision, word: keyWord)
    }
  }

  /// Deletes the key and everything below it, in one revision.
  func removeDirectory(_ key: Data) async throws {
    let prefix = invocation[Scope.prefix] ? key : DirectoryPath.prefix(of: key)
    var ranges = (prefix == key ? [] : [KeyRange(key: key)]) + [KeyRange(prefix: prefix)]
    if prefix != key, await invocation.mayWriteOnlyBelow(key) {
      invocation.note("skipping any key named \(Quoting.quoted(key)), for which you have no permission")
      ranges.removeFirst()
    }
    let request = TxnRequest.with {
      $0.success = ranges.map { range in .with { $0.requestDeleteRange = DeleteRangeRequest(range) } }
    }
    let sent = try await Plan(invocation: invocation).carryOut(request) { try await invocation.etcd.txn(request) }
    guard let response = sent else { return }
    let deleted = response.responses.reduce(0) { $0 + $1.responseDeleteRange.deleted }
    if deleted == 0 { throw V2Error.keyNotFound(key).error(at: response.header.revision, word: keyWord) }
    try await invocation.show(
      .deleteRange(
        .with {
          $0.header = response.header
          $0.deleted = deleted
        })
    ) {
      if invocation.personReadsResults { invocation.console.writeLine("deleted \(keyCount(Int(deleted)))") }
    }
  }
}

extension WriteCondition {
  /// The error for a condition that doesn't hold.
  fileprivate func failure(of key: Data, _ current: KeyValue?, in invocation: Invocation) -> V2Error {
    let policy = invocation.secretPolicy
    func shown(_ value: Data) -> Data {
      invocation.audience == .etcdctl ? value : policy.abbreviatedInError(value, named: key)
    }
    return switch (self, current) {
    case (.modified(0), _): .keyAlreadyExists(key)
    case (.exists, _), (_, nil): .keyNotFound(key)
    case (.modified(let revision), let kv?): .revisionDiffers(key, expected: revision, actual: kv.modRevision)
    case (.value(let value), let kv?):
      .valueDiffers(
        key, expected: shown(value), actual: shown(kv.value),
        isSecret: [value, kv.value].contains { policy.hidesInError($0, named: key) })
    }
  }
}
