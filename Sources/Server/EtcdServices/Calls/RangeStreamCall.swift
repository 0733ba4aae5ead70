import EtcdAPI
import EtcdServer
import EtcdState
import GRPCWire
import NIOCore

/// A range read that returns its result in parts (etcd 3.7). Together they equal the response of `Range` at one
/// revision.
///
///     { kvs: 10 keys } { kvs: 20 keys } …  { kvs: the rest, header, count, more }
///
/// Each part is read when the client has received the previous ones. The exception is a range that isn't sorted by key,
/// which is read all at once.
final class RangeStreamCall: OneRequestCall {
  /// The number of keys in the first part. For each later part, the number is adjusted to approach `partSize`.
  private static let firstLimit: Int64 = 10
  /// The target size of a part in bytes: etcd's default `--max-request-bytes`.
  private static let partSize = 1_572_864

  private let router: ServiceRouter
  let call: ServerCall
  private var caller = Caller.anonymous
  /// The request for the next part of a range in key order; nil when there is none.
  private var nextRequest: RangeRequest?
  /// The number of keys that may still be sent.
  private var remainingLimit = Int64.max
  private var sentCount: Int64 = 0
  private var header = ResponseHeader()
  /// For a range that isn't in key order: the unsent keys, and the response that supplies the last part's other fields.
  private var buffered: (unsent: ArraySlice<KeyValue>, fullResponse: RangeResponse)?
  var hasRequest = false
  private var isReading = false

  init(_ router: ServiceRouter, _ call: ServerCall) {
    self.router = router
    self.call = call
  }

  func begin(with message: ByteBuffer) {
    do throws(EtcdError) {
      var request = try RangeRequest(message)
      try request.validate()
      try Self.checkStreamable(request)
      caller = try router.caller(of: call)
      guard request.sortTarget == .key else { return readAllAtOnce(request) }
      if !request.countOnly {
        if request.limit > 0 { remainingLimit = request.limit }
        request.limit = min(Self.firstLimit, remainingLimit)
      }
      nextRequest = request
      readNext()
    } catch {
      call.finish(GRPCStatus(error))
    }
  }

  func ended(_ status: GRPCStatus) {
    nextRequest = nil
    buffered = nil
  }

  func writable() { if buffered == nil { readNext() } else { sendBuffered() } }

  private static func checkStreamable(_ request: RangeRequest) throws(EtcdError) {
    // As in etcd, any sort target is accepted if no order is given, although the result is then sorted ascending.
    if request.sortOrder == .descend || (request.sortOrder == .ascend && request.sortTarget != .key) {
      throw .streamWithOrder
    }
    if request.minModRevision != 0 || request.maxModRevision != 0 || request.minCreateRevision != 0
      || request.maxCreateRevision != 0
    {
      throw .streamWithFilter
    }
  }

  private func readAllAtOnce(_ request: RangeRequest) {
    let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
    router.node.range(request, by: caller) { result in
      bound.run { stream in
        do throws(EtcdError) {
          let found = try result.get()
          stream.buffered = (found.kvs[...], found)
          stream.sendBuffered()
        } catch {
          stream.call.finish(GRPCStatus(error))
        }
      }
    }
  }

  private func sendBuffered() {
    while call.isWritable, !call.hasEnded, let (unsent, fullResponse) = buffered {
      var size = 0
      var count = 0
      for kv in unsent {
        if size >= Self.partSize { break }
        // A key's revisions, version and lease take up to 48 bytes.
        size += kv.key.count + kv.value.count + 48
        count += 1
      }
      let kvs = unsent.prefix(count)
      let isLast = kvs.count == unsent.count
      buffered = isLast ? nil : (unsent.dropFirst(kvs.count), fullResponse)
      var response = RangeStreamResponse()
      if isLast { response.rangeResponse = fullResponse }
      response.rangeResponse.kvs = Array(kvs)
      call.send(response)
      if isLast { call.finish() }
    }
  }

  private func readNext() {
    guard let nextRequest, !isReading, call.isWritable, !call.hasEnded else { return }
    isReading = true
    let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
    // Count the keys beyond this part only if the client's limit makes it the last part. Counting them for each part
    // could take quadratic time.
    let reachesClientLimit = nextRequest.limit == remainingLimit
    router.node.range(nextRequest, by: caller, countsRest: reachesClientLimit) { result in
      bound.run { $0.send(result) }
    }
  }

  private func send(_ result: Result<RangeResponse, EtcdError>) {
    isReading = false
    guard var request = nextRequest else { return }
    do throws(EtcdError) {
      var found = try result.get()
      if header.revision == 0 {
        // All parts are read at the revision of the first.
        header = found.header
        if request.revision == 0 { request.revision = header.revision }
      }
      found.clearHeader()
      let count = Int64(found.kvs.count)
      remainingLimit -= count
      let isLast = request.countOnly || !found.more || remainingLimit == 0
      if isLast {
        found.header = header
        // Add the earlier parts, because this part's count begins at its own first key.
        found.count += sentCount
      } else {
        found.more = false
        found.count = 0
      }
      var response = RangeStreamResponse()
      response.rangeResponse = found
      let message = response.encoded(capacity: found.encodedSize)
      call.send(keeping: message)
      if isLast {
        nextRequest = nil
        return call.finish()
      }
      sentCount += count
      // Continue with the smallest key after the last one sent.
      request.key = found.kvs.last!.key + [0]
      request.limit = min(Self.limit(after: request.limit, size: message.count), remainingLimit)
      nextRequest = request
      readNext()
    } catch  where error.is(.noMemoryForResponse) && request.limit > 1 {
      nextRequest?.limit /= 2  // The values have become larger than those of the earlier parts.
      readNext()
    } catch {
      nextRequest = nil
      call.finish(GRPCStatus(error))
    }
  }

  /// Adjusts the number of keys so that a part has about ``partSize``. Halves or doubles it only if the size is off by
  /// more than a factor of two.
  private static func limit(after limit: Int64, size: Int) -> Int64 {
    if size < partSize / 2 { return limit * 2 }
    return size > partSize * 2 ? max(limit / 2, 1) : limit
  }
}
