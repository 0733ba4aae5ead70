import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

// The writing commands of etcdctl v2, on the v3 store. Keys are stored as typed.

extension Command {
  private static let keyAndValue = [Parameter("key", .key), Parameter("value", .value)]

  private static let swapWithValue = Flag.bytes("swap-with-value", "only when the key has this value")
  private static let swapWithIndex = Flag.integer(
    "swap-with-index", "only when the key was last modified at this revision")

  package static let set = Command(
    "set", group: .v2, summary: "Writes a value to a key, and prints it", parameters: keyAndValue,
    flags: [PutFlags.timeToLive, swapWithValue, swapWithIndex],
    details: "Fails with exit status 4 if a condition does not hold (error 101) or the key is missing (error 100).",
    examples: ["set /app/port 8080", "set /app/port 8081 --swap-with-value 8080"], effects: .writesKeys, output: .plain
  ) { invocation in
    try invocation.refuseSetting()
    try await invocation.write(try invocation.condition(value: swapWithValue, index: swapWithIndex))
  }

  package static let mk = Command(
    "mk", group: .v2, summary: "Creates a key, and prints its value", parameters: keyAndValue,
    flags: [PutFlags.timeToLive],
    details: "Fails with error 105 and exit status 4 if the key exists.", examples: ["mk /app/id 17"],
    effects: .writesKeys, output: .plain
  ) { invocation in
    try await invocation.write(.modified(0))
  }

  package static let update = Command(
    "update", group: .v2, summary: "Changes the value of an existing key, and prints it", parameters: keyAndValue,
    flags: [PutFlags.timeToLive], details: "Fails with error 100 and exit status 4 if the key is missing.",
    examples: ["set /app/port 8080", "update /app/port 8081"], effects: .writesKeys, output: .plain
  ) { invocation in
    try await invocation.write(.exists)
  }

  private static let isRecursive = Flag.scope("recursive", short: "r", "remove the directory and everything in it")
  private static let withValue = Flag.bytes("with-value", "only when the key has this value")
  private static let withIndex = Flag.integer("with-index", "only when the key was last modified at this revision")

  package static let rm = Command(
    "rm", group: .v2, summary: "Removes a key, or with --recursive a directory",
    parameters: [Parameter("key", .key)],
    flags: Flag.list(isRecursive, withValue, withIndex) + Plan.flags,
    details: "Prints the value that the key had. Fails with error 100 and exit status 4 if the key is missing.",
    examples: ["set /app/port 8080", "rm /app/port"], effects: .writesKeys, output: .plain
  ) { invocation in
    let condition = try invocation.condition(value: withValue, index: withIndex)
    if let index = invocation.given(withIndex), index < 1 {
      throw ShellError("--with-index \(index): expected a number from 1 on", at: invocation.word(of: withIndex))
    }
    let key = Data(invocation.words[0].bytes)
    for scope in [isRecursive, Scope.prefix] where invocation[scope] {
      for flag in Flag.list(withValue, withIndex) { try invocation.refuseTogether(scope, flag) }
      return try await invocation.removeDirectory(key)
    }
    try await invocation.remove(key, when: condition ?? .exists)
  }
}

extension Invocation {
  /// Refuses `set readonly on` from a person: it would print `on`, and protect nothing.
  fileprivate func refuseSetting() throws(ShellError) {
    guard session.isAttended else { return }
    for setting in Setting.all
    where words[0].bytes == viewpoint.key(Array(setting.name.utf8)) && setting.values.contains(words[1].text) {
      let rest = "\(setting.name) \(words[1].text)"
      throw .badArguments(
        "set writes keys, and \(setting.name) is a setting", remedy: ":set \(rest), or for a key: put \(rest)",
        at: words[0])
    }
  }

  /// The condition from one of two flags; nil if neither was given.
  fileprivate func condition(
    value: TypedFlag<[UInt8]>, index: TypedFlag<Int64>
  ) throws(ShellError) -> WriteCondition? {
    try refuseTogether(value, index)
    if let revision = given(index) { return .modified(revision) }
    return given(value).map { .value(Data($0)) }
  }

  /// Throws if both flags were given.
  fileprivate func refuseTogether(_ first: any CommandFlag, _ second: any CommandFlag) throws(ShellError) {
    guard isGiven(first), isGiven(second) else { return }
    throw .badArguments("--\(first.flag.name) and --\(second.flag.name) cannot be combined", at: word(of: second))
  }

  /// Writes the key if the condition holds, and prints the value; otherwise throws.
  fileprivate func write(_ condition: WriteCondition?) async throws {
    var request = PutRequest()
    request.key = Data(words[0].bytes)
    request.value = Data(words[1].bytes)
    switch try await put(request, when: condition, leasedFor: given(PutFlags.timeToLive)) {
    case nil: break
    case .done(let response):
      guard format == .simple else { return try await show(.put(response)) }
      try await show(.range(.with { $0.kvs = [.with { $0.value = request.value }] }, valueOnly: true))
    case .refused(let current, let revision):
      throw condition!.failure(of: request.key, current).error(at: revision, word: words[0])
    }
  }

  fileprivate func remove(_ key: Data, when condition: WriteCondition) async throws {
    let preview = TxnRequest.with {
      ($0.compare, $0.success) = ([condition.compare(key)], [KeyChange(key: key).operation])
    }
    guard try await Plan(invocation: self, isWide: false).clears(.running(preview, on: etcd)) else { return }
    switch try await etcd.delete(key, when: condition) {
    case .done(let response):
      guard format == .simple else { return try await show(.deleteRange(response)) }
      console.write("PrevNode.Value: ")
      try await show(.range(.with { $0.kvs = response.prevKvs }, valueOnly: true))
    case .refused(let current, let revision):
      if current == nil, try await !etcd.isDirectoryEmpty(key) {
        throw V2Error.notAFile(key).error(
          at: revision, word: words[0], remedy: "`rm --recursive` removes a directory and everything in it")
      }
      throw condition.failure(of: key, current).error(at: revision, word: words[0])
    }
  }

  /// Deletes the key and everything below it, in one revision.
  fileprivate func removeDirectory(_ key: Data) async throws {
    let prefix = self[Scope.prefix] ? key : DirectoryPath.prefix(of: key)
    let ranges = (prefix == key ? [] : [KeyRange(key: key)]) + [KeyRange(prefix: prefix)]
    guard try await Plan(invocation: self).clears(.deleting(ranges, on: etcd)) else { return }
    let response = try await etcd.txn(
      .with {
        $0.success = ranges.map { range in
          .with { $0.requestDeleteRange = .with { ($0.key, $0.rangeEnd) = (range.key, range.end) } }
        }
      })
    let deleted = response.responses.reduce(0) { $0 + $1.responseDeleteRange.deleted }
    if deleted == 0 { throw V2Error.keyNotFound(key).error(at: response.header.revision, word: words[0]) }
    guard format != .simple else { return }
    try await show(
      .deleteRange(
        .with {
          $0.header = response.header
          $0.deleted = deleted
        }))
  }
}

extension WriteCondition {
  /// The error for a condition that doesn't hold.
  fileprivate func failure(of key: Data, _ current: KeyValue?) -> V2Error {
    switch self {
    case .modified(0): .keyAlreadyExists(key)
    case .exists: .keyNotFound(key)
    case .modified(let revision):
      current.map { .compareFailed(expected: "\(revision)", actual: "\($0.modRevision)") } ?? .keyNotFound(key)
    case .value(let value):
      current.map {
        .compareFailed(expected: Quoting.shown(Array(value)), actual: Quoting.shown(Array($0.value)))
      } ?? .keyNotFound(key)
    }
  }
}
