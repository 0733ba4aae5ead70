import Essentials

/// A key for sets and dictionaries. `Data` hashes only its first 80 bytes, so all keys under a long prefix would
/// collide, and every lookup would go through all of them.
package struct HashedKey: Hashable, Sendable {
  package let data: Data

  package init(_ data: Data) { self.data = data }

  package func hash(into hasher: inout Hasher) { data.withUnsafeBytes { hasher.combine(bytes: $0) } }
}

package typealias KeyMap<Value> = [HashedKey: Value]
package typealias KeySet = Set<HashedKey>

extension Dictionary where Key == HashedKey {
  package subscript(key: Data) -> Value? {
    get { self[HashedKey(key)] }
    set { self[HashedKey(key)] = newValue }
  }
}

extension KeySet {
  package init(keys: some Sequence<Data>) { self.init(keys.lazy.map(HashedKey.init)) }

  package func contains(_ key: Data) -> Bool { contains(HashedKey(key)) }

  package var sortedKeys: [Data] { map(\.data).sorted { $0.lexicographicallyPrecedes($1) } }
}
