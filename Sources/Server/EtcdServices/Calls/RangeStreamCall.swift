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
/// Each part is read when the client has received the previous ones.
final class RangeStreamCall: OneRequestCall {
  /// The number of keys in the first part. Later ones depend on the size of those before.
  private static let firstLimit: Int64 = 10

  private let router: ServiceRouter
  let call: ServerCall
  private var caller = Caller.anonymous
  /// The rest of the range.
  private var rest: RangeRequest?
  /// The number of keys that may still be sent.
  private var remaining = Int64.max
  private var sent: Int64 = 0
  private var header = ResponseHeader()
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

  func ended(_ status: GRPCStatus) { rest = nil }

  func writable() { readNext() }

  private static func check(_ request: RangeRequest) throws(EtcdError) {
    if request.sortOrder == .descend || request.sortTarget != .key {
      throw EtcdError(.unimplemented, "RangeStream does not support custom sort orders")
    }
    if request.minModRevision != 0 || request.maxModRevision != 0 || request.minCreateRevision != 0
      || request.maxCreateRevision != 0
    {
      throw EtcdError(.unimplemented, "RangeStream does not support revision filters")
    }
  }

  private func readNext() {
    guard let rest, !isReading, call.isWritable, !call.hasEnded else { return }
    isReading = true
    let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
    router.node.range(rest, by: caller) { result in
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
      request.key = found.kvs.last!.key + [0]
      request.limit = min(Self.limit(after: request.limit, size: message.readableBytes), remaining)
      rest = request
      readNext()
    } catch {
      rest = nil
      call.finish(GRPCStatus(error))
    }
  }

  /// Adjusts the number of keys so that a part has about the size of the largest request. Halves or doubles it only
  /// when the size is off by more than a factor of two.
  private static func limit(after limit: Int64, size: Int) -> Int64 {
    let wanted = 1_572_864
    if size < wanted / 2 { return limit * 2 }
    return size > wanted * 2 ? max(limit / 2, 1) : limit
  }
}
