import EtcdAPI
import Keyspace
import Platform
import ShellInput
import ShellLanguage
import Synchronization

/// The state that the commands of one `each` or `for` share, so that they act as a single command.
package final class RunningLoop: Sendable {
  @TaskLocal package static var current: RunningLoop?

  /// nginx allows 128 calls at once on a connection.
  private static let lookahead = 128

  /// Those of this loop and the outer ones.
  let exclusions: [ListingExclusions]
  /// True if the loop has several commands, as a block or a sourced file has.
  let runsFile: Bool
  private let hasRunCD = Atomic(false)
  private let outer = current
  /// The name of the variable.
  private let name: String
  /// The current item, and some that follow it.
  private let items = Mutex<ArraySlice<Item>>([.placeholder])
  private let claims = Mutex(Claims())

  package init(of name: String, exclusions own: [ListingExclusions], runsFile: Bool) {
    self.name = name
    exclusions = own + (outer?.exclusions ?? [])
    self.runsFile = runsFile
  }

  package var hasExclusions: Bool { !exclusions.isEmpty }

  /// True if `cd` has run within this loop or an outer one, so that a relative name may stand for an item.
  var hasChangedDirectory: Bool { hasRunCD.load(ordering: .relaxed) || outer?.hasChangedDirectory == true }

  func recordChangeOfDirectory() { hasRunCD.store(true, ordering: .relaxed) }

  /// The client for a command that may write. Commands with `--exclude` leave the keys out by themselves.
  func guarding(_ etcd: any Etcd) -> any Etcd {
    guard hasExclusions else { return etcd }
    return SparingEtcd(etcd) { [exclusions] range in
      guard let key = exclusions.lazy.compactMap({ $0.protectedKey(in: range) }).first else { return nil }
      return EtcdError(
        .failedPrecondition, "the command would change \(Quoting.quoted(key)), which the listing has excluded"
      )
      .explained(
        cause: "a loop changes only the keys that its listing covers",
        remedy:
          "to exclude only one entry, give --exclude its full name; or exclude this whole directory, or change the key in a separate line"
      )
    }
  }

  /// Runs a round for each item, with the item in the loop's variable, until a round returns false.
  package func run(over all: some Sequence<Item>, in session: Session, _ round: () async throws -> Bool) async throws {
    var iterator = all.makeIterator()
    try await Self.$current.withValue(self) {
      while true {
        var group: [Item] = []
        while group.count < Self.lookahead, let item = iterator.next() { group.append(item) }
        if group.isEmpty { return }
        for index in group.indices {
          session.changeVariables { $0.bind(name, to: group[index]) }
          items.withLock { $0 = group[index...] }
          guard try await round() else { return }
        }
      }
    }
  }

  var item: Item { items.withLock { $0[$0.startIndex] } }

  /// True if this listed directory is the current item, here or in an outer loop.
  func isAtDirectory(_ name: [UInt8]) -> Bool {
    (item.kind == .directory && item.bytes == name) || outer?.isAtDirectory(name) == true
  }

  /// Some of the items after the current one.
  var nextItems: ArraySlice<Item> { items.withLock { $0.dropFirst() } }

  package var remedyForSharedKey: String { Loop.remedyForSharedKey(of: item, named: name) }

  /// Records that the current item copies or moves a value there. Returns false if an earlier item has done so. A
  /// sourced file's copies don't count, because it may use one key for one item after the other.
  package func claim(_ destination: Destination, isMove: Bool = false) throws(ShellError) -> Bool {
    guard isMove || !runsFile else { return true }
    let item = item.bytes
    let isFree = try claims.withLock { claims throws(ShellError) in try claims.add(destination, for: item) }
    return try (outer?.claim(destination, isMove: isMove) ?? true) && isFree
  }
}

/// The item that has written each key or file. It holds hashes, because one item may copy millions of keys.
private struct Claims {
  /// The memory for an entry, with the room that a growing dictionary needs.
  private static let entrySize = 128

  private var writers: [Int: Int] = [:]
  private var meter = InputMeter(
    "the list of keys that the loop has written", limit: .store,
    remedy: "use several loops, or one command without `each`")

  /// Returns false if another item has written there.
  mutating func add(_ destination: Destination, for item: [UInt8]) throws(ShellError) -> Bool {
    try meter.add(bytes: Self.entrySize)
    let earlier = writers.updateValue(item.hashValue, forKey: destination.hashValue)
    return earlier == nil || earlier == item.hashValue
  }
}
