import EtcdAPI
import GRPCWire
import NIOCore
import Platform

extension RemoteEtcd: MetricsSource {
  /// Reads a member's `/metrics`, in Prometheus's text format.
  public func metrics(at text: String) async throws(EtcdError) -> String {
    let endpoint = try Endpoint(text)
    do {
      return try await MetricsRequest(dialer: dialer, endpoint: endpoint, deadline: .now + commandTimeout).answer()
    } catch let error as EtcdError {
      throw error
    } catch GRPCConnectionError.proxy(let proxy, let failure) {
      throw ConnectionFailure.combined([(endpoint, ConnectionFailure(failure, of: proxy))])
    } catch {
      let cause = (error as? IOError)?.plainReason ?? "\(error)"
      throw EtcdError(.unavailable, "cannot read the metrics of \(endpoint.text)", cause: cause)
    }
  }
}

/// An HTTP/1.0 request, whose response ends with the connection.
struct MetricsRequest {
  let dialer: Dialer
  let endpoint: Endpoint
  let deadline: ContinuousClock.Instant

  /// For the connection, and again for the response.
  private var timeout: Duration { max(.milliseconds(1), min(dialer.timeout, deadline - .now)) }

  func answer() async throws -> String {
    let target = try dialer.tls.target(for: endpoint, over: .one)
    let connected = target.dial(on: dialer.loop, timeout: timeout)
    let request = "GET /metrics HTTP/1.0\r\nHost: \(endpoint.authority)\r\nAccept: text/plain\r\n\r\n"
    let response = try await connected.flatMap { channel in
      let body = channel.eventLoop.makePromise(of: ByteBuffer.self)
      return channel.eventLoop.submit {
        let tls = try target.tls?.clientHandlers(serverName: target.serverHostname) ?? []
        try channel.pipeline.syncOperations.addHandlers(tls + [Collector(body)])
      }.flatMap {
        channel.writeAndFlush(ByteBuffer(string: request), promise: nil)
        // If the server doesn't respond, the result is empty.
        let timer = channel.eventLoop.scheduleTask(in: TimeAmount(timeout)) {
          channel.close(promise: nil)
        }
        body.futureResult.whenComplete { _ in timer.cancel() }
        return body.futureResult
      }
    }.get()
    return try body(of: String(buffer: response))
  }

  private func body(of response: String) throws(EtcdError) -> String {
    guard let end = response.firstRange(of: "\r\n\r\n") else {
      throw EtcdError(.unavailable, "\(endpoint.text) doesn't use HTTP")
    }
    let status = response.prefix { $0 != "\r\n" }
    guard status.contains(" 200") else {
      throw EtcdError(.unavailable, "\(endpoint.text) responded to /metrics with \(status)")
    }
    return String(response[end.upperBound...])
  }

  private struct ResponseTooLarge: Error, CustomStringConvertible {
    var description: String { "the response is larger than \(SizeLimit.standard)" }
  }

  /// Collects all data until the connection ends.
  private final class Collector: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let promise: EventLoopPromise<ByteBuffer>
    private var received = ByteBuffer()

    init(_ promise: EventLoopPromise<ByteBuffer>) { self.promise = promise }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      var bytes = unwrapInboundIn(data)
      guard received.readableBytes + bytes.readableBytes <= SizeLimit.standard.bytes else {
        return errorCaught(context: context, error: ResponseTooLarge())
      }
      received.writeBuffer(&bytes)
    }

    func channelInactive(context: ChannelHandlerContext) { promise.succeed(received) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      promise.fail(error)
      context.close(promise: nil)
    }
  }
}
