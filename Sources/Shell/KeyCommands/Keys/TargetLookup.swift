import Essentials
import EtcdAPI
import Keyspace
import ShellCore

/// How `cp` and `mv` learn which keys they overwrite, with as few reads as the result needs.
enum TargetLookup {
  /// Reads the targets in full, for a preview or for the counts in JSON output.
  case exact
  /// Reads only names and leases, for the note that tells the user which keys were overwritten. Ignores a denied read.
  case brief
  /// No read is needed: this is the only existing target, or nil if there is none.
  case known(KeyValue?)
  /// The targets can't or must not be read.
  case unknown

  /// - Parameter foundAtPrompt: the single target, if an interactive session has already found it.
  init(for range: KeyRange, in plan: Plan, foundAtPrompt: KeyValue?) async throws {
    let invocation = plan.invocation
    let isForNote = !invocation.printsFields  // Without JSON output, only the note needs the targets.
    if plan.isPreviewed {
      self = .exact
    } else if isForNote, range.isSingleKey, invocation.isTypedAtPrompt {
      self = .known(foundAtPrompt)
    } else if isForNote, invocation.session.holdsWritesBack {
      // Skip the read, because with --atomic it would become a condition of the transaction.
      self = .unknown
    } else if isForNote, range.isSingleKey {
      self = .brief
    } else {
      let request = RangeRequest(range) { $0.countOnly = true }
      switch try await Self.unlessRefused({ try await invocation.etcd.range(request).count }) {
      case nil: self = .unknown
      case 0: self = .known(nil)
      default: self = isForNote ? .brief : .exact
      }
    }
  }

  /// - Parameter names: in ascending order.
  func targets(among names: [Data], at revision: Int64, by invocation: Invocation) async throws -> KeyMap<KeyValue> {
    switch self {
    case .exact: try await invocation.etcd.pairs(of: names, at: revision)
    case .brief: try await Self.unlessRefused { try await Self.namesAndLeases(of: names, by: invocation) } ?? [:]
    case .known(let target?): Self.byKey([target])
    case .known(nil), .unknown: [:]
    }
  }

  private static func namesAndLeases(of names: [Data], by invocation: Invocation) async throws -> KeyMap<KeyValue> {
    // Try one `keysOnly` range from the first name through the last, except from etcd 3.7 on, where it omits leases.
    if names.count > 1, await invocation.serverRelease < .etcd37 {
      let request = RangeRequest(KeyRange(key: names[0], end: names[names.count - 1] + [0])) {
        $0.keysOnly = true
        // Limit the read, because any number of unrelated keys may lie between the names.
        $0.limit = Int64(2 * names.count)
      }
      let response = try await invocation.etcd.range(request)
      if !response.more { return byKey(response.kvs) }
    }
    return try await invocation.etcd.pairs(of: names)
  }

  private static func byKey(_ kvs: [KeyValue]) -> KeyMap<KeyValue> { kvs.reduce(into: [:]) { $0[$1.key] = $1 } }

  /// Returns nil if etcd refuses the read, since a user may be allowed to write keys but not to read them.
  private static func unlessRefused<Value>(_ read: () async throws -> Value) async throws -> Value? {
    do { return try await read() } catch let error as EtcdError where error.isRefusal { return nil }
  }
}
