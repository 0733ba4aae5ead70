import Essentials
import EtcdAPI

/// Reads every key of a range in order, one page at a time, all at the same revision. It returns as many keys as
/// the server has counted for the first page, or throws.
///
/// The page size adapts to the size of the values and the speed of the link. ``PageRanges`` chooses where each page's
/// range ends. A response that is far larger than expected is rejected, and requested again to be decoded in parts.
///
/// Once a link has proved fast, the scan no longer waits a round trip for each page: the server streams the rest. If it
/// can't, small values are read with concurrent requests, and large values in bulk pages, which are decoded in parts.
/// If any of this fails, the scan continues after its last key with one small page at a time, so only that mode has to
/// handle errors.
///
/// If the revision is compacted meanwhile, the scan moves to a later one, provided that the unread keys are unchanged.
package struct KeyScan {
  /// The `valueBytes` for callers that print values. It is small because the text can be several times as large.
  package static let printedBytes = 1 << 20

  package typealias Progress = (done: Int, total: Int)
  /// Receives the progress of a scan each time its caller asks for more keys.
  @TaskLocal package static var observer: Observer<Progress>?
  /// The reader of the caller's output. The scan waits for it, so that the keys don't pile up in between.
  @TaskLocal package static var reader: Reader?

  /// A wrapper for the same reason as ``Observer``: optimised builds crash on a bare task-local closure.
  package final class Reader: Sendable {
    fileprivate let waitForRoom: @Sendable () async -> Void

    package init(waitForRoom: @escaping @Sendable () async -> Void) { self.waitForRoom = waitForRoom }
  }

  private typealias Page = (response: RangeResponse, time: Duration)

  struct Limits {
    var keysInPage = 12_500
    var pagesAtOnce = 4
    var bytesAtOnce = 8 << 20
    /// A link counts as fast once it has carried `trialBytes` at this rate. On a slower link, other calls would time
    /// out while `bytesAtOnce` are in flight.
    var bytesPerSecond = 4 << 20
    var trialBytes = 1 << 20
    /// A page of this size is accepted, whatever was expected.
    var bytesInAnyPage = 2 << 20
    /// Limits the server's memory for a bulk page. The client buffers only as much as flow control lets through.
    var bytesInBulkPage = 32 << 20

    /// The number of keys to aim for in a page's range: less than a full page, since the range's end is a guess.
    var keysInRange: Int { keysInPage * 4 / 5 }
  }

  private enum Mode {
    /// One page at a time, while the link is measured.
    case trial(bytes: Int, time: Duration)
    case stream(PageStream)
    case prefetching([PrefetchedPage])
    case singlePages
  }

  /// A page that is decoded in parts (a bulk page, or an unexpectedly large one), and how much of it has arrived.
  private struct LargePage {
    let stream: PageStream
    var firstKey: Data?
    var keyCount = 0
    var size = 0
  }

  var limits = Limits()
  private let etcd: any Etcd
  private var mode = Mode.trial(bytes: 0, time: .zero)
  private var ranges: PageRanges
  private var isStreamComplete = false
  private var largePage: LargePage?
  /// The rest of the last page, if the caller takes less at a time.
  private var pending: ArraySlice<KeyValue> = []
  private var request = RangeRequest()
  private var pace = Pace()
  /// Set after a timeout. A single-key page can't be made smaller, so this reader waits as long as bytes keep arriving.
  private var slowLinkReader: (any RemoteReader)?
  /// The average size of a key and its value in the last page.
  private var bytesPerKey = 1
  private var returnedCount = 0
  /// False once the scan has moved on to a revision that may have other keys.
  private var isCountValid = true
  /// Pages don't grow until this many keys have been returned, which is where an oversized page would have ended.
  private var growthResumesAt = 0
  private let afterCompaction: (@Sendable () -> Void)?
  /// The number of keys in the range, and the header of its response; known after the first page.
  package private(set) var count = 0
  package private(set) var header: ResponseHeader?
  /// The revision whose keys are returned: the one given, or that of the first page.
  package private(set) var revision: Int64

  /// - Parameters:
  ///   - revision: 0 for the newest.
  ///   - firstLimit: the size of the first page, if the caller expects that many keys.
  ///   - afterCompaction: if set, a scan of the newest revision survives a compaction even if unread keys have changed.
  ///     It calls this closure, and continues at a later revision.
  package init(
    _ range: KeyRange, on etcd: any Etcd, at revision: Int64 = 0, keysOnly: Bool = false, firstLimit: Int? = nil,
    afterCompaction: (@Sendable () -> Void)? = nil
  ) {
    self.etcd = etcd
    self.revision = revision
    ranges = PageRanges(range)
    self.afterCompaction = revision == 0 ? afterCompaction : nil
    request.revision = revision
    request.keysOnly = keysOnly
    let defaultLimit = keysOnly ? 1000 : 32
    request.limit = range.isSingleKey ? 0 : Int64(firstLimit ?? defaultLimit)
  }

  /// Returns the next keys; nil after the last.
  ///
  /// - Parameter valueBytes: a limit on the size of their values, which only a single key exceeds.
  package mutating func next(valueBytes: Int = .max) async throws(EtcdError) -> [KeyValue]? {
    reportProgress()
    await Self.reader?.waitForRoom()
    if pending.isEmpty {
      guard let page = try await receive() else { return nil }
      pending = page[...]
    }
    var room = valueBytes
    let fitting = pending.prefix { kv in
      room -= kv.value.count
      return room >= 0
    }
    let keys = Array(pending.prefix(max(1, fitting.count)))
    // Use `[]` at the end, because an empty slice would keep its page alive.
    pending = keys.count == pending.count ? [] : pending.dropFirst(keys.count)
    return keys
  }

  /// - Parameter held: the number of returned keys that the caller has yet to work on.
  func reportProgress(held: Int = 0) {
    if header != nil { Self.observer?((done: returnedCount - pending.count - held, total: count)) }
  }

  private var isAtEnd: Bool { ranges.isAtEnd || isStreamComplete }

  private mutating func receive() async throws(EtcdError) -> [KeyValue]? {
    while !isAtEnd {
      // Check for cancellation here, because embedded nodes and prefetched pages answer without suspending.
      if Task.isCancelled { throw .cancelled }
      await endTrialIfFast()
      let keys =
        if case .stream(let stream) = mode {
          await nextPart(of: stream)
        } else if largePage != nil {
          await nextPartOfLargePage()
        } else {
          try await nextPage()
        }
      returnedCount += keys.count
      // Check before returning the last page, so that no command acts on an incomplete result.
      if isAtEnd, isCountValid { try EtcdError.checkComplete(returnedCount, of: count) }
      if !keys.isEmpty { return keys }
    }
    return nil
  }

  // MARK: One page

  /// Reads a page, and sizes the next one. Returns no keys if the scan has switched to another way of reading.
  private mutating func nextPage() async throws(EtcdError) -> [KeyValue] {
    request.range = ranges.next
    let prefetched = takePrefetchedPage()
    if prefetched == nil, let keysInBulkPage, await openLargePage(limit: keysInBulkPage, window: limits.bytesAtOnce) {
      return []
    }
    let page = if let prefetched { await answer(of: prefetched) } else { try await read() }
    guard let (response, time) = page else { return [] }
    let size = Self.size(of: response)
    if header == nil {
      count = Int(response.count)
      header = response.header
    } else if case .trial(let bytes, let earlier) = mode {
      // The first page is not measured, because its time includes connecting and counting all keys.
      mode = .trial(bytes: bytes + size, time: earlier + time)
    }
    if request.revision == 0 {
      revision = response.header.revision
      request.revision = revision
    }
    if !response.kvs.isEmpty { bytesPerKey = size / response.kvs.count }
    // Size the next page for the link's speed, with at most eight times as many keys as this page.
    if response.more || size > pace.bytes {
      pace.learn(that: size, took: time)
      let isGrowthPaused = returnedCount + response.kvs.count < growthResumesAt
      let grown = isGrowthPaused ? Int(request.limit) : response.kvs.count * 8
      request.limit = Int64(max(1, min(pace.bytes / bytesPerKey, grown, limits.keysInPage)))
    }
    ranges.move(past: response, reach: targetKeysInRange)
    prefetchPages()
    return response.kvs
  }

  /// The number of keys to aim for in a page's range: 4/5 of a bulk page, or else all of the largest ordinary page.
  private var targetKeysInRange: Int {
    if etcd.isKine { return Kine.reach }
    let fitting = keysInBulkPage.map { $0 * 4 / 5 } ?? Pace.bounds.upperBound / bytesPerKey
    return min(max(1024, fitting), limits.keysInRange)
  }

  private static func size(of response: RangeResponse) -> Int {
    response.kvs.reduce(1) { $0 + $1.key.count + $1.value.count + 32 }  // 32 for the other fields; never 0 in total.
  }

  /// The largest response to accept. Nil for a single key, since no smaller request is possible.
  private var pageBytesMax: Int? {
    request.limit > 1 ? max(limits.bytesInAnyPage, 2 * Int(request.limit) * bytesPerKey) : nil
  }

  /// True if the page can be made smaller, or if a single-key page has yet to be tried with `slowLinkReader`.
  private var canAdaptToSlowLink: Bool {
    request.limit > 1 || (request.limit == 1 && slowLinkReader == nil && etcd.remoteReader != nil)
  }

  /// Reads the next page, retrying with smaller ones if needed. Returns nil if it has opened `largePage` instead.
  private mutating func read() async throws(EtcdError) -> Page? {
    while true {
      if Task.isCancelled { throw .cancelled }
      let start = ContinuousClock.now
      if request.limit == 1, let slowLinkReader,
        let response = await PageStream(request, window: pace.bytes, from: slowLinkReader)?.whole()
      {
        return (response, .now - start)
      }
      do throws(EtcdError) {
        return (try await etcd.range(request, atMost: pageBytesMax), .now - start)
      } catch {
        if error.is(.compacted), request.revision != 0, let afterCompaction {
          request.revision = 0
          isCountValid = false
          afterCompaction()
        } else if error.is(.compacted), let later = await newestRevisionIfRestIsUnchanged() {
          request.revision = later
        } else if request.limit > 1, error.isTooLarge {
          if await retryAsLargePage() { return nil }
          // Keep the next pages small. That is unnecessary if a remote scan's first page was too large, because its
          // later pages can be decoded in parts.
          if header != nil || etcd.remoteReader == nil { growthResumesAt = returnedCount + Int(request.limit) }
          request.limit = max(1, request.limit / 16)
        } else if canAdaptToSlowLink, await etcd.suggestsSmallerRead(after: error) {
          request.limit = max(1, request.limit / 16)
          slowLinkReader = etcd.remoteReader
        } else {
          throw error
        }
      }
    }
  }

  /// The newest revision, if no unread key has been written or deleted since the scan began.
  private func newestRevisionIfRestIsUnchanged() async -> Int64? {
    // etcd counts keys before it filters them, so `kvs` reveals writes and `count` reveals deletions.
    let probe = RangeRequest(ranges.rest) {
      $0.minModRevision = revision + 1
      $0.keysOnly = true
      $0.limit = 1
    }
    guard header != nil, etcd.remoteReader != nil, let written = try? await etcd.range(probe),
      written.kvs.isEmpty, written.count == count - returnedCount, written.header.revision > request.revision
    else { return nil }
    return written.header.revision
  }

  // MARK: A large page

  /// Requests the current page again, to be decoded in parts. Returns false if that is not possible.
  private mutating func retryAsLargePage() async -> Bool {
    await openLargePage(limit: Int(request.limit), window: 2 * pace.bytes)
  }

  private mutating func openLargePage(limit: Int, window: Int) async -> Bool {
    if case .singlePages = mode { return false }
    // Never stream the first page: callers need the count and the revision at once, but they come in the last part.
    guard header != nil, request.revision != 0, let reader = etcd.remoteReader else { return false }
    var request = request
    request.limit = Int64(limit)
    largePage = await PageStream(request, window: window, from: reader).map { LargePage(stream: $0) }
    if largePage == nil { fallBackToSinglePages() }
    return largePage != nil
  }

  private mutating func nextPartOfLargePage() async -> [KeyValue] {
    guard var page = largePage.take(), let part = await page.stream.next() else {
      fallBackToSinglePages()
      return []
    }
    page.firstKey = page.firstKey ?? part.kvs.first?.key
    page.keyCount += part.kvs.count
    page.size += Self.size(of: part)
    // Skip a part without keys if more keys follow, because `move` would take it for the end of the range.
    if !part.kvs.isEmpty || !part.more { ranges.move(past: part, reach: targetKeysInRange) }
    if !part.hasHeader {  // Only the last part has a header.
      largePage = page
    } else if let firstKey = page.firstKey {
      bytesPerKey = page.size / page.keyCount
      request.limit = min(request.limit, Int64(max(1, pace.bytes / bytesPerKey)))
      if part.more {
        ranges.narrow(
          afterPageFrom: [UInt8](firstKey), keyCount: page.keyCount, of: Int(part.count), reach: targetKeysInRange)
      }
    }
    return part.kvs
  }

  // MARK: On a fast link

  /// Switches to streaming or prefetching if the link has proved fast, and more than one page is left.
  private mutating func endTrialIfFast() async {
    guard case .trial(let bytes, let time) = mode, largePage == nil, bytes >= limits.trialBytes,
      Double(bytes) >= Double(limits.bytesPerSecond) * (time / .seconds(1)), count - returnedCount > request.limit
    else { return }
    guard let reader = etcd.remoteReader else { return mode = .singlePages }
    let rest = RangeRequest(ranges.rest, at: request.revision) { $0.keysOnly = request.keysOnly }
    let stream = await PageStream(rest, window: limits.bytesAtOnce, from: reader)
    mode = stream.map(Mode.stream) ?? .prefetching([])
  }

  private mutating func nextPart(of stream: PageStream) async -> [KeyValue] {
    guard let part = await stream.next() else {
      fallBackToSinglePages()
      return []
    }
    isStreamComplete = part.hasHeader && !part.more
    if let last = part.kvs.last { ranges = PageRanges(KeyRange(key: last.key + [0], end: ranges.rest.end)) }
    return part.kvs
  }

  /// The number of keys in a bulk page. Nil unless the scan is prefetching, and the values are so large that a bulk
  /// page carries more than several ordinary pages.
  private var keysInBulkPage: Int? {
    guard case .prefetching = mode, limits.keysInPage * bytesPerKey >= limits.bytesInBulkPage / 2 else { return nil }
    return max(1, min(limits.bytesInBulkPage / bytesPerKey, limits.keysInPage))
  }

  private mutating func prefetchPages() {
    guard case .prefetching(let pages) = mode, keysInBulkPage == nil else { return }
    let fitting = limits.bytesAtOnce / max(1, Int(request.limit) * bytesPerKey)
    mode = .prefetching(
      ranges.upcoming(min(fitting, limits.pagesAtOnce)).map { [request, etcd, pageBytesMax] range in
        var request = request
        request.range = range
        return pages.first { $0.range == range } ?? PrefetchedPage(request, atMost: pageBytesMax, on: etcd)
      })
  }

  private mutating func takePrefetchedPage() -> PrefetchedPage? {
    guard case .prefetching(let pages) = mode, let page = pages.first, page.range == ranges.next else { return nil }
    mode = .prefetching(Array(pages.dropFirst()))
    return page
  }

  /// Waits for a prefetched page. Returns nil if the page has to be read again, in parts or as smaller pages.
  private mutating func answer(of page: PrefetchedPage) async -> Page? {
    do {
      return try await page.answer()
    } catch {
      if error.isTooLarge, await retryAsLargePage() { return nil }
      fallBackToSinglePages()
      return nil
    }
  }

  /// Continues with one page at a time. The pages begin small again, as the link may be slow or the values large.
  private mutating func fallBackToSinglePages() {
    mode = .singlePages
    pace = Pace()
    request.limit = min(request.limit, 32)
  }
}
