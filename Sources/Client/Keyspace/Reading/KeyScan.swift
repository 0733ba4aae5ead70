import Essentials
import EtcdAPI

/// Reads every key of a range in order, one page at a time, all at the same revision. It returns all of them, or throws.
///
/// The size of a page follows the keys and the link. Its end is bounded, too, because etcd counts all keys up to the end of
/// the range for each call:
///
///     page 1   /a/0000 … /a/0099, and 9,900 more     its keys share /a/00
///     page 2   the rest of /a/00
///     page 3   the rest of /a/0, where keys were seen to differ next
package struct KeyScan {
  private static let limitMax = 10_000
  /// A closer end costs a call. That pays if more than this many pages lie before the present one.
  private static let pagesAhead = 8

  private let etcd: any Etcd
  private let range: KeyRange
  private var request = RangeRequest()
  private var pace = Pace()
  private var isAtEnd = false
  private var lastKey: Data?
  /// The length of the prefix whose end is that of the page; 0 for the end of the range.
  private var depth = 0
  /// The positions at which keys were seen to differ.
  private var forks: Set<Int> = []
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
    self.range = range
    self.afterCompaction = revision == 0 ? afterCompaction : nil
    (request.key, request.rangeEnd, request.revision, request.keysOnly) = (range.key, range.end, revision, keysOnly)
    request.limit = range.isSingleKey ? 0 : Int64(firstLimit ?? (keysOnly ? 1000 : 32))
  }

  /// The revision that is read: the one given, or that of the first page.
  package var revision: Int64 { request.revision }

  /// Returns the next keys; nil after the last.
  package mutating func next() async throws(EtcdError) -> [KeyValue]? {
    while !isAtEnd {
      let response = try await read()
      if header == nil { (count, header) = (Int(response.count), response.header) }
      if request.revision == 0 { request.revision = response.header.revision }
      move(past: response)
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
        if error.isCompacted, request.revision != 0, let afterCompaction {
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
  }

  private mutating func move(past response: RangeResponse) {
    if let first = response.kvs.first?.key, let last = response.kvs.last?.key {
      let shared = Self.sharedLength(first, last)
      if let lastKey { forks.insert(Self.sharedLength(lastKey, first)) }
      if first != last { forks.insert(shared) }
      lastKey = last
      if response.more {
        request.key = last + [0]
        let isFar = response.count > Int64(Self.pagesAhead) * request.limit
        if isFar, first != last, shared > depth { bound(at: shared) }
        return
      }
    }
    isAtEnd = request.rangeEnd == range.end
    request.key = request.rangeEnd
    while !isAtEnd, request.rangeEnd == request.key { bound(at: forks.filter { $0 < depth }.max() ?? 0) }
  }

  /// Ends the next page with the keys that share this many bytes with the last one.
  private mutating func bound(at length: Int) {
    let end = KeyRange.end(ofPrefix: Data(lastKey?.prefix(length) ?? Data()))
    (depth, request.rangeEnd) = end != KeyRange.all.end && range.contains(end) ? (length, end) : (0, range.end)
  }

  private static func sharedLength(_ one: Data, _ other: Data) -> Int { zip(one, other).prefix { $0 == $1 }.count }
}
