import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage
import Synchronization

/// The state that the commands of one `each` share, so that they act as a single command.
package final class RunningLoop: Sendable {
  @TaskLocal package static var current: RunningLoop?

  /// The keys that the loop must not change, because its listing or that of an outer loop has excluded them.
  package let excluded: SparedKeys
  /// True if the loop's command is `source`.
  let runsFile: Bool
  private let outer = current
  private let item = Mutex<[UInt8]>([])
  /// The item that has copied or moved a value to each key.
  private let writers = Mutex<KeyMap<[UInt8]>>([:])

  package init(_ loop: Loop, excluded: [Data]) {
    self.excluded = SparedKeys(excluded + (outer?.excluded.keys ?? []))
    runsFile = loop.sample.layers.contains { $0.effects.contains([.runsLines, .readsFiles]) }
  }

  /// The client for a command that may write. Commands with `--exclude` leave the keys out by themselves.
  func guarding(_ etcd: any Etcd) -> any Etcd {
    if excluded.keys.isEmpty { return etcd }
    return SparingEtcd(etcd, sparing: excluded) { key in
      EtcdError(.failedPrecondition, "the command would change \(Quoting.quoted(key)), which the listing has excluded")
        .explained(
          cause: "a loop changes only the keys that its listing covers",
          remedy: "exclude the whole directory from the listing, or change this key in a separate line")
    }
  }

  package func begin(_ item: Item) { self.item.withLock { $0 = item.bytes } }

  /// Records that the current item copies or moves a value to the key. Returns false if an earlier item has done so.
  /// A file's copies don't count, because it may use a key for one item after the other.
  package func claim(_ key: Data, isMove: Bool) -> Bool {
    guard isMove || !runsFile else { return true }
    let item = item.withLock { $0 }
    let earlier = writers.withLock { $0.updateValue(item, forKey: HashedKey(key)) }
    return (outer?.claim(key, isMove: isMove) ?? true) && (earlier == nil || earlier == item)
  }
}
