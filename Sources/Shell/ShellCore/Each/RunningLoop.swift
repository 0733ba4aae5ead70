import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage
import Synchronization

/// The state that the commands of one `each` share, so that they act as a single command.
package final class RunningLoop: Sendable {
  @TaskLocal package static var current: RunningLoop?

  private let excluded: ExcludedKeys
  /// True if the loop's command is `source`.
  let runsFile: Bool
  private let hasRunCD = Atomic(false)
  private let outer = current
  private let loop: Loop
  private let item = Mutex(Item.placeholder)
  /// The item that has written each key or file.
  private let writers = Mutex<[Destination: [UInt8]]>([:])

  package init(_ loop: Loop, excluded: ExcludedKeys) {
    self.loop = loop
    self.excluded = excluded
    runsFile = loop.sample.layers.contains { $0.effects.contains([.runsLines, .readsFiles]) }
  }

  package var hasExclusions: Bool { !excluded.isEmpty || outer?.hasExclusions == true }

  /// The sets of keys that this loop and the outer ones keep out of a selection; only those with a key in the range.
  func spared(by range: KeyRange) -> [SortedKeys] {
    [excluded.spared(by: range)].filter { $0.first(in: range) != nil } + (outer?.spared(by: range) ?? [])
  }

  /// True if `cd` has run within this loop or an outer one, so that a relative name may stand for an item.
  var hasChangedDirectory: Bool { hasRunCD.load(ordering: .relaxed) || outer?.hasChangedDirectory == true }

  func recordChangeOfDirectory() { hasRunCD.store(true, ordering: .relaxed) }

  func listsName(in range: KeyRange) -> Bool {
    excluded.listed.first(in: range) != nil || outer?.listsName(in: range) == true
  }

  /// The client for a command that may write. Commands with `--exclude` leave the keys out by themselves.
  func guarding(_ etcd: any Etcd) -> any Etcd {
    guard hasExclusions else { return etcd }
    return SparingEtcd(etcd) { [self] range in
      guard let key = spared(by: range).first?.first(in: range) else { return nil }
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
  private let excluded: SortedKeys
  fileprivate let listed: SortedKeys
  private let withinListed: SortedKeys

  init(_ keys: [Data], beside names: [Data]) {
    excluded = SortedKeys(keys)
    listed = SortedKeys(names)
    // `rm -r` takes a listed key for a directory too.
    let directories = KeySet(keys: names.map(DirectoryPath.prefix))
    withinListed = SortedKeys(
      keys.filter { key in
        key.indices.contains { key[$0] == DirectoryPath.separator && directories.contains(key[...$0]) }
      })
  }

  fileprivate var isEmpty: Bool { excluded.isEmpty }

  /// The keys that a selection must spare. One that covers a listed name stands for that item, as the prefix `/t/a` does
  /// for `/t/a/`. Any other names its keys on purpose, such as an archive beside the items. A source such as `du` or a
  /// plain `grep` lists no names, so any range may stand for an item.
  fileprivate func spared(by range: KeyRange) -> SortedKeys {
    (listed.isEmpty && !range.isSingleKey) || listed.first(in: range) != nil ? excluded : withinListed
  }
}
