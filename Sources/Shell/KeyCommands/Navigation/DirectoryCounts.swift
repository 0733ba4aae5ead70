import Essentials
import EtcdAPI
import Keyspace

/// The number of keys in each directory of a listing, as far as that is cheap to find out.
struct DirectoryCounts {
  private static let requestsMax = 100
  /// The counts are optional, so they may delay the listing only this long.
  private static let timeout = Duration.milliseconds(200)

  private var known: KeyMap<Int> = [:]
  /// The requests that count the keys of the directories that the listing has skipped over.
  private var requests: [RangeRequest] = []

  mutating func set(_ count: Int, for directory: Data) { known[directory] = count }

  /// Stores a directory's count if the entry has one, and otherwise queues a request for the count at `revision`.
  mutating func add(_ entry: DirectoryLister.Entry, at revision: Int64) {
    guard entry.isDirectory else { return }
    if let count = entry.keyCount {
      set(count, for: entry.name)
    } else if requests.count < Self.requestsMax {
      requests.append(RangeRequest(KeyRange(prefix: entry.name), at: revision) { $0.countOnly = true })
    }
  }

  /// Asks for the missing counts in one round trip. A count is left out if its request fails or is slow.
  func completed(on etcd: any Etcd) async -> KeyMap<Int> {
    if requests.isEmpty { return known }
    let responses = await cancelling(at: .now + Self.timeout) { [requests] in
      await askAll(requests) { try? await etcd.range($0) }
    }
    var counts = known
    for case (let request, let response?) in zip(requests, responses) { counts[request.key] = Int(response.count) }
    return counts
  }
}
