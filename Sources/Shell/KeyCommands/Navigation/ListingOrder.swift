import EtcdAPI
import ShellFlags

/// The sort order of `ls --order`. The prompt translates `ls -t` and `ls -S` to that flag.
enum ListingOrder: String, FlagChoice {
  case newest, oldest, largest, smallest

  static let flag = Flag.choice("order", of: Self.self, "list these keys first")

  /// Entries with lower ranks come first. `kv` is nil for a directory, which counts as the oldest and smallest entry.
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
