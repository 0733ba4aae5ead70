import EtcdAPI

/// An event of a watch.
struct Write: Sendable, Equatable {
  var revision: Int64
  var key: Int
  /// Nil if the key was deleted.
  var item: Item?

  init(_ event: Event) {
    revision = event.kv.modRevision
    key = Key.number(event.kv.key)
    item = event.type == .put ? Item(event.kv) : nil
  }

  init(revision: Int64, key: Int, item: Item?) {
    self.revision = revision
    self.key = key
    self.item = item
  }
}

extension Write: CustomStringConvertible {
  var description: String { item.map { "put \($0)" } ?? "del k\(key)@\(revision)" }
}
