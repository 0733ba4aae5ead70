import EtcdAPI
import ShellFlags

/// The sort order of `ls --order`. The prompt translates `ls -t`, `ls -S` and `ls -1` to that flag.
enum ListingOrder: String, FlagChoice {
  case newest, oldest, largest, smallest, name

  static let flag = Flag.choice("order", of: Self.self, "sort the keys, and list one on each line")

  /// Entries with lower ranks come first. `kv` is nil for a directory, which counts as the oldest and smallest entry.
  func rank(of kv: KeyValue?) -> Int64 {
    let revision = kv?.modRevision ?? -1
    let size = Int64(kv?.value.count ?? -1)
    return switch self {
    case .oldest: revision
    case .newest: -revision
    case .smallest: size
    case .largest: -size
    case .name: 0
    }
  }
}
