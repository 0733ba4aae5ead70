import EtcdAPI

/// The judge's model of a store: every state that it has had, and who caused it.
struct Ledger: Sendable {
  struct Stored: Equatable, Sendable {
    var value: String
    var lease: Int64 = 0
  }

  /// The keys that were written, with nil for a deletion.
  typealias Writes = [String: Stored?]

  struct State: Sendable {
    var revision: Int64 = 1
    var keys: [String: Stored] = [:]
    var leases: Set<Int64> = [0]
    /// The writes that led here.
    var writes: Writes = [:]
    var isByShell = false

    func keys(with prefix: String) -> [String] { keys.keys.filter { $0.hasPrefix(prefix) }.sorted() }
  }

  private(set) var states = [State()]
  var compacted: Int64 = 0

  var now: State { states[states.count - 1] }

  func state(at revision: Int64) -> State { states.last { $0.revision <= revision }! }

  /// Adds the store's present state, if it is a new one.
  mutating func note(_ all: RangeResponse, leases: Set<Int64>, isByShell: Bool) {
    var next = State(revision: all.header.revision, leases: leases.union([0]), isByShell: isByShell)
    if next.revision == now.revision, next.leases == now.leases { return }
    for kv in all.kvs {
      let (key, value) = (String(decoding: kv.key, as: UTF8.self), String(decoding: kv.value, as: UTF8.self))
      next.keys[key] = Stored(value: value, lease: kv.lease)
      if kv.modRevision > now.revision { next.writes[key] = next.keys[key] }
    }
    for key in now.keys.keys where next.keys[key] == nil { next.writes[key] = .some(nil) }
    states.append(next)
  }

  /// The states from an index on, as they would be if the shell had not written since.
  func statesWithoutShell(from start: Int) -> [State] {
    var found = [states[start]]
    for state in states[(start + 1)...] where !state.isByShell {
      var next = found[found.count - 1]
      (next.revision, next.leases) = (state.revision, state.leases)
      for (key, stored) in state.writes { next.keys[key] = stored }
      found.append(next)
    }
    return found
  }

  /// The value that a key had before its state at a revision.
  func previous(_ key: String, at revision: Int64) -> Stored? {
    states.filter { $0.revision <= revision }.compactMap { $0.writes[key] }.dropLast().compactMap(\.self).last
  }
}
