import EtcdAPI
import ShellFlags

/// The order that `ls -t` and `ls -S` are translated to.
enum ListingOrder: String, FlagChoice {
  case newest, oldest, largest, smallest

  static let flag = Flag.choice("order", of: Self.self, "list these keys first")

  /// Entries with lower ranks come first. A directory has no key, and counts as the oldest and smallest entry.
  func rank(of kv: KeyValue?) -> Int64 {
    let revision = kv?.modRevision ?? -1
    let size = Int64(kv?.value.count ?? -1)
    return switch self {
    case .oldest: revision
    case .newest: -revision
    case .smallest: size
    case .largest: -size
    }
  }
}
