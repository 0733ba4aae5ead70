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
  /// The number of keys in the first part. Later ones depend on the size of those before.
  private static let firstLimit: Int64 = 10
  /// The target size of a part in bytes: etcd's default `--max-request-bytes`.
  private static let partSize = 1_572_864

  private let router: ServiceRouter
  let call: ServerCall
  private var caller = Caller.anonymous
  /// The rest of the range.
  private var rest: RangeRequest?
  /// The number of keys that may still be sent.
  private var remaining = Int64.max
  private var sent: Int64 = 0
  private var header = ResponseHeader()
  /// A sorted range: the keys that are not sent yet, and the other fields of the response.
  private var sorted: (unsent: ArraySlice<KeyValue>, end: RangeResponse)?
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
      try Self.check(request)
      caller = try router.caller(of: call)
      guard request.sortTarget == .key else { return readSorted(request) }
      if !request.countOnly {
        if request.limit > 0 { remaining = request.limit }
        request.limit = min(Self.firstLimit, remaining)
      }
      rest = request
      readNext()
    } catch {
      call.finish(GRPCStatus(error))
    }
  }

  func ended(_ status: GRPCStatus) {
    rest = nil
    sorted = nil
  }

  func writable() { if sorted == nil { readNext() } else { sendSorted() } }

  private static func check(_ request: RangeRequest) throws(EtcdError) {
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

  private func readSorted(_ request: RangeRequest) {
    let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
    router.node.range(request, by: caller) { result in
      bound.run { stream in
        do throws(EtcdError) {
          let found = try result.get()
          stream.sorted = (found.kvs[...], found)
          stream.sendSorted()
        } catch {
          stream.call.finish(GRPCStatus(error))
        }
      }
    }
  }

  private func sendSorted() {
    while call.isWritable, !call.hasEnded, let (unsent, end) = sorted {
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
      sorted = isLast ? nil : (unsent.dropFirst(kvs.count), end)
      var response = RangeStreamResponse()
      if isLast { response.rangeResponse = end }
      response.rangeResponse.kvs = Array(kvs)
      call.send(response)
      if isLast { call.finish() }
    }
  }

  private func readNext() {
    guard let rest, !isReading, call.isWritable, !call.hasEnded else { return }
    isReading = true
    let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
    // Only the last part has a count. Counting the rest for each part could make the stream quadratic.
    router.node.find(rest, by: caller, countsRest: rest.limit == remaining) { found in
      let result = found.map(\.response)
      bound.run { $0.send(result) }
    }
  }

  private func send(_ result: Result<RangeResponse, EtcdError>) {
    isReading = false
    guard var request = rest else { return }
    do throws(EtcdError) {
      var found = try result.get()
      if header.revision == 0 {
        // All parts are read at the revision of the first.
        header = found.header
        if request.revision == 0 { request.revision = header.revision }
      }
      found.clearHeader()
      let count = Int64(found.kvs.count)
      remaining -= count
      let isLast = request.countOnly || !found.more || remaining == 0
      if isLast {
        found.header = header
        // Each part counts the keys from its own start.
        found.count += sent
      } else {
        found.more = false
        found.count = 0
      }
      var response = RangeStreamResponse()
      response.rangeResponse = found
      let message = response.withEncodedBytes { ByteBuffer(bytes: $0) }
      call.send(message)
      if isLast {
        rest = nil
        return call.finish()
      }
      sent += count
      // Continue with the smallest key after the last one sent.
      request.key = found.kvs.last!.key + [0]
      request.limit = min(Self.limit(after: request.limit, size: message.readableBytes), remaining)
      rest = request
      readNext()
    } catch {
      rest = nil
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
