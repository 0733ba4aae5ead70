import EtcdAPI

/// The order of `ls -t` and `ls -S`. Only the prompt accepts these flags, so they are not in the command table.
package struct ListingOrder: Sendable {
  package enum Criterion: Sendable { case revision, size }

  /// Nil for the order of the names.
  @TaskLocal package static var current: ListingOrder?

  private let criterion: Criterion
  private let isReversed: Bool

  package init(by criterion: Criterion, isReversed: Bool) {
    self.criterion = criterion
    self.isReversed = isReversed
  }

  package var text: String {
    switch criterion {
    case .revision: isReversed ? "oldest first" : "newest first"
    case .size: isReversed ? "smallest first" : "largest first"
    }
  }

  /// Entries with lower ranks come first. A directory has no key, and counts as the oldest and smallest entry.
  func rank(of kv: KeyValue?) -> Int64 {
    let figure = kv.map { criterion == .revision ? $0.modRevision : Int64($0.value.count) } ?? -1
    return isReversed ? figure : -figure
  }
}
