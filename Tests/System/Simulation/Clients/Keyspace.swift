/// A model of etcd's keys, as its documentation describes them. Responses are compared with it.
struct Keyspace: Sendable, Hashable {
  static let keyCount = 6

  private(set) var revision: Int64 = 1
  /// By key.
  private var items = [Item?](repeating: nil, count: keyCount)

  subscript(keys: Range<Int>) -> [Item] { items[keys].compactMap(\.self) }

  mutating func apply(_ request: Request) -> Answer {
    let isThen = request.compares.allSatisfy(holds)
    let next = revision + 1
    var isChanged = false
    let found = (isThen ? request.then : request.otherwise).map { operation -> [Item] in
      switch operation {
      case .get(let keys): return self[keys]
      case .put(let key, let value):
        let previous = items[key]
        items[key] = Item(
          key: key, value: value, created: previous?.created ?? next, modified: next,
          version: (previous?.version ?? 0) + 1)
        isChanged = true
        return previous.map { [$0] } ?? []
      case .delete(let keys):
        let previous = self[keys]
        for item in previous { items[item.key] = nil }
        isChanged = isChanged || !previous.isEmpty
        return previous
      }
    }
    if isChanged { revision = next }
    return Answer(revision: revision, isThen: isThen, found: found)
  }

  /// The keys after applying the writes of the next revision.
  func applying(_ writes: [Write]) -> Self {
    var next = self
    next.revision += 1
    for write in writes { next.items[write.key] = write.item }
    return next
  }

  private func holds(_ compare: Request.Compare) -> Bool {
    switch compare {
    case .value(let key, let value): items[key]?.value == value
    case .modified(let key, let revision): items[key]?.modified ?? 0 == revision
    case .version(let key, let version): items[key]?.version ?? 0 > version
    }
  }
}
