import EtcdAPI
import ShellFlags

/// The order that `ls -t` and `ls -S` are translated to.
enum ListingOrder: String, FlagChoice {
  case newest, oldest, largest, smallest

  static let flag = Flag.choice("order", of: Self.self, "list these keys first")

  /// Entries with lower ranks come first. A directory has no key, and counts as the oldest and smallest entry.
  func rank(of kv: KeyValue?) -> Int64 {
    let figure = kv.map { self == .newest || self == .oldest ? $0.modRevision : Int64($0.value.count) } ?? -1
    return self == .oldest || self == .smallest ? figure : -figure
  }
}
