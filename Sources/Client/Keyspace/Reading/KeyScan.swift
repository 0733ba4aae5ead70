import Essentials
import EtcdAPI

/// Reads every key of a range in order, one page at a time, all at the same revision. It returns all of them, or throws.
///
/// The size of a page follows the keys and the link. ``PageRanges`` chooses where its range ends.
package struct KeyScan {
  private static let limitMax = 10_000

  private let etcd: any Etcd
  private var ranges: PageRanges
  private var request = RangeRequest()
  private var pace = Pace()
  /// The number of keys in the range of a page, once pages have their full size.
  private var reach = Self.limitMax
  private let afterCompaction: (@Sendable () -> Void)?
  /// The number of keys in the range, and the header of its response; known after the first page.
  package private(set) var count = 0
  package private(set) var header: ResponseHeader?

  /// - Parameters:
  ///   - revision: 0 for the newest.
  ///   - firstLimit: the size of the first page, if the caller expects that many keys.
  ///   - afterCompaction: lets a scan of the newest revision go on at a later one if its own is compacted, and is called
  ///     then.
  package init(
    _ range: KeyRange, on etcd: any Etcd, at revision: Int64 = 0, keysOnly: Bool = false, firstLimit: Int? = nil,
    afterCompaction: (@Sendable () -> Void)? = nil
  ) {
    self.etcd = etcd
    ranges = PageRanges(range)
    self.afterCompaction = revision == 0 ? afterCompaction : nil
    (request.revision, request.keysOnly) = (revision, keysOnly)
    request.limit = range.isSingleKey ? 0 : Int64(firstLimit ?? (keysOnly ? 1000 : 32))
  }

  /// The revision that is read: the one given, or that of the first page.
  package var revision: Int64 { request.revision }

  /// Returns the next keys; nil after the last.
  package mutating func next() async throws(EtcdError) -> [KeyValue]? {
    while !ranges.isAtEnd {
      request.range = ranges.next
      let response = try await read()
      if header == nil { (count, header) = (Int(response.count), response.header) }
      if request.revision == 0 { request.revision = response.header.revision }
      ranges.move(past: response, reach: reach)
      if !response.kvs.isEmpty { return response.kvs }
    }
    return nil
  }

  private mutating func read() async throws(EtcdError) -> RangeResponse {
    while true {
      // A node in this process answers without waiting, and so wouldn't notice.
      if Task.isCancelled { throw .cancelled }
      let start = ContinuousClock.now
      do throws(EtcdError) {
        let response = try await etcd.range(request)
        if response.more { fitLimit(to: response.kvs, took: .now - start) }
        return response
      } catch {
        if error.is(.compacted), request.revision != 0, let afterCompaction {
          request.revision = 0
          afterCompaction()
        } else if request.limit > 1, await etcd.suggestsSmallerRead(after: error) {
          request.limit = max(1, request.limit / 16)
        } else {
          throw error
        }
      }
    }
  }

  private mutating func fitLimit(to page: [KeyValue], took time: Duration) {
    let size = page.reduce(1) { $0 + $1.key.count + $1.value.count + 32 }
    pace.learn(that: size, took: time)
    request.limit = Int64(max(1, min(page.count * pace.bytes / size, page.count * 8, Self.limitMax)))
    reach = max(1024, min(page.count * Pace.bounds.upperBound / size, Self.limitMax))
  }
}
