import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage
import Synchronization

/// The state that the commands of one `each` share, so that they act as a single command.
package final class RunningLoop: Sendable {
  @TaskLocal package static var current: RunningLoop?

  /// Includes those of outer loops.
  package let excluded: ExcludedKeys
  /// True if the loop's command is `source`.
  let runsFile: Bool
  private let outer = current
  private let loop: Loop
  private let item = Mutex(Item.placeholder)
  /// The item that has written each key or file.
  private let writers = Mutex<[Destination: [UInt8]]>([:])

  package init(_ loop: Loop, excluded: ExcludedKeys) {
    self.loop = loop
    self.excluded = excluded.adding(outer?.excluded)
    runsFile = loop.sample.layers.contains { $0.effects.contains([.runsLines, .readsFiles]) }
  }

  /// The client for a command that may write. Commands with `--exclude` leave the keys out by themselves.
  func guarding(_ etcd: any Etcd) -> any Etcd {
    if excluded.all.keys.isEmpty { return etcd }
    return SparingEtcd(etcd) { [excluded] range in
      guard let key = (range.isSingleKey ? excluded.withinItems : excluded.all).first(in: range) else { return nil }
      return EtcdError(
        .failedPrecondition, "the command would change \(Quoting.quoted(key)), which the listing has excluded"
      )
      .explained(
        cause: "a loop changes only the keys that its listing covers",
        remedy: "exclude the whole directory from the listing, or change this key in a separate line")
    }
  }

  package func begin(_ item: Item) { self.item.withLock { $0 = item } }

  package var remedyForSharedKey: String { loop.remedyForSharedKey(of: item.withLock { $0 }) }

  /// Records that the current item copies or moves a value there. Returns false if an earlier item has done so. A
  /// sourced file's copies don't count, because it may use one key for one item after the other.
  package func claim(_ destination: Destination, isMove: Bool = false) -> Bool {
    guard isMove || !runsFile else { return true }
    let item = item.withLock { $0.bytes }
    let earlier = writers.withLock { $0.updateValue(item, forKey: destination) }
    return (outer?.claim(destination, isMove: isMove) ?? true) && (earlier == nil || earlier == item)
  }
}

/// The keys that a loop's listing has left out because of `--exclude`.
package struct ExcludedKeys: Sendable {
  /// A selection that is built from an item spares all of them, and no range with one of them may be deleted.
  private(set) var all: SparedKeys
  /// Those in a listed directory, which no command of the loop may change. The others may be a source or a destination.
  package private(set) var withinItems: SparedKeys

  init(_ keys: KeySet, beside listed: [Item]) {
    all = SparedKeys(keys.map(\.data))
    // `rm -r` takes a listed key for a directory too.
    let directories = keys.isEmpty ? [] : KeySet(keys: listed.map { DirectoryPath.prefix(of: Data($0.bytes)) })
    withinItems = SparedKeys(
      all.keys.filter { key in
        key.indices.contains { key[$0] == DirectoryPath.separator && directories.contains(key[...$0]) }
      })
  }

  fileprivate func adding(_ other: ExcludedKeys?) -> ExcludedKeys {
    guard let other else { return self }
    var sum = self
    (sum.all, sum.withinItems) = (
      SparedKeys(all.keys + other.all.keys), SparedKeys(withinItems.keys + other.withinItems.keys)
    )
    return sum
  }
}
