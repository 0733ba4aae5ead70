import NIOCore
import NIOSSL
import NIOTLS

/// The TLS of one end of a connection.
public struct TLSSide: Sendable {
  /// Throws to refuse the other end. It isn't called for a client that resumes a session.
  ///
  /// - Parameter shown: the other end's certificates in DER, its own first.
  public typealias Verify = @Sendable (_ shown: [[UInt8]]) throws -> Void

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

/// Stands behind the TLS handler, and passes on the reason of a refusal instead of BoringSSL's error.
private final class Gate: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let verify: TLSSide.Verify
  private var refusal: (any Error)?

  init(_ verify: @escaping TLSSide.Verify) { self.verify = verify }

  func judge(_ shown: [NIOSSLCertificate], _ promise: EventLoopPromise<NIOSSLVerificationResult>) {
    do {
      try verify(shown.map { try $0.toDERBytes() })
      promise.succeed(.certificateVerified)
    } catch {
      refusal = error
      promise.succeed(.failed)
    }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    // A context that requires no verification completes the handshake despite a refusal.
    guard let refusal, case TLSUserEvent.handshakeCompleted = event else {
      return context.fireUserInboundEventTriggered(event)
    }
    context.fireErrorCaught(refusal)
    context.close(promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if refusal == nil { context.fireChannelRead(data) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.fireErrorCaught(refusal ?? error) }
}

extension ChannelPipeline.SynchronousOperations {
  /// The other end's own certificate, verified or not; nil without TLS, or if it has shown none.
  public var shownCertificate: NIOSSLCertificate? { (try? handler(type: NIOSSLHandler.self))?.peerCertificate }

  /// Closes the connection without waiting for the other end to confirm the end of TLS.
  func closeAtOnce() {
    close(promise: nil)
    try? context(handlerType: NIOSSLHandler.self).close(promise: nil)
  }
}
