import NIOCore
import NIOSSL
import NIOTLS

/// The TLS of one end of a connection.
public struct TLSSide: Sendable {
  /// Throws to refuse the other end.
  ///
  /// - Parameters:
  ///   - shown: its certificates in DER, its own first.
  ///   - isResumed: whether it resumed a session, of which only its own certificate is left.
  public typealias Verify = @Sendable (_ shown: [[UInt8]], _ isResumed: Bool) throws -> Void

  private let context: NIOSSLContext
  private let verify: Verify?

  /// - Parameter verify: replaces BoringSSL's verification; nil to keep that of the context.
  public init(_ context: NIOSSLContext, verify: Verify? = nil) {
    self.context = context
    self.verify = verify
  }

  /// The handlers for a client's pipeline. If `verify` refuses the server, later handlers get its error.
  ///
  /// - Parameter serverName: the name to send as SNI, which can't be an IP address.
  public func clientHandlers(serverName: String?) throws -> [any ChannelHandler] {
    guard let gate = verify.map(Gate.init) else {
      return [try NIOSSLClientHandler(context: context, serverHostname: serverName)]
    }
    return [
      try NIOSSLClientHandler(context: context, serverHostname: serverName, customVerificationCallback: gate.judge),
      gate,
    ]
  }

  func serverHandlers() -> [any ChannelHandler] {
    guard let gate = verify.map(Gate.init) else { return [NIOSSLServerHandler(context: context)] }
    return [NIOSSLServerHandler(context: context, customVerificationCallback: gate.judge), gate]
  }
}

/// Stands behind the TLS handler, and lets nothing through until the other end is verified.
private final class Gate: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let verify: TLSSide.Verify
  /// Nil until the other end has been judged.
  private var verdict: Result<Void, any Error>?

  init(_ verify: @escaping TLSSide.Verify) { self.verify = verify }

  func judge(_ shown: [NIOSSLCertificate], _ promise: EventLoopPromise<NIOSSLVerificationResult>) {
    let verdict = Result { try verify(shown.map { try $0.toDERBytes() }, false) }
    self.verdict = verdict
    promise.completeWith(verdict.map { .certificateVerified })
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case TLSUserEvent.handshakeCompleted = event {
      // BoringSSL doesn't ask again when a session is resumed, although its certificate may have expired since.
      if verdict == nil {
        let own = context.pipeline.syncOperations.shownCertificate
        verdict = Result { try verify(own.map { [try $0.toDERBytes()] } ?? [], true) }
      }
      if case .failure(let refusal) = verdict {
        context.fireErrorCaught(refusal)
        return context.close(promise: nil)
      }
    }
    context.fireUserInboundEventTriggered(event)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if case .success = verdict { context.fireChannelRead(data) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if case .failure(let refusal) = verdict { context.fireErrorCaught(refusal) } else { context.fireErrorCaught(error) }
  }
}

extension ChannelPipeline.SynchronousOperations {
  /// The other end's own certificate, verified or not; nil without TLS, or if it has shown none.
  public var shownCertificate: NIOSSLCertificate? { (try? handler(type: NIOSSLHandler.self))?.peerCertificate }
}
