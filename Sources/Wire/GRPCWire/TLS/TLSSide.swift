import NIOCore
import NIOSSL
import NIOTLS

/// The TLS configuration for one end of a connection.
public struct TLSSide: Sendable {
  /// Verifies the peer's certificates, and throws to reject them. It isn't called for a client that resumes a session.
  ///
  /// - Parameter chain: the peer's certificates in DER, leaf first.
  public typealias Verify = @Sendable (_ chain: [[UInt8]]) throws -> Void

  private let context: NIOSSLContext
  private let verify: Verify?

  /// - Parameter verify: replaces BoringSSL's verification; nil to keep that of the context.
  public init(_ context: NIOSSLContext, verify: Verify? = nil) {
    self.context = context
    self.verify = verify
  }

  /// The handlers for a client's pipeline. If `verify` refuses the server, later handlers get its error.
  ///
  /// - Parameter host: the server's name or IP address.
  public func clientHandlers(serverName host: String?) throws -> [any ChannelHandler] {
    let serverName = host.flatMap(Self.nameToSend)
    guard let verifier = verify.map(VerificationHandler.init) else {
      return [try NIOSSLClientHandler(context: context, serverHostname: serverName)]
    }
    return [
      try NIOSSLClientHandler(context: context, serverHostname: serverName, customVerificationCallback: verifier.check),
      verifier,
    ]
  }

  /// The name to send as SNI, in which RFC 6066 allows neither a final dot nor an IP address.
  private static func nameToSend(to host: String) -> String? {
    var name = host
    while name.last == "." { name.removeLast() }
    return name.isEmpty || NetworkAddress.isIP(name) ? nil : name
  }

  func serverHandlers() -> [any ChannelHandler] {
    guard let verifier = verify.map(VerificationHandler.init) else { return [NIOSSLServerHandler(context: context)] }
    return [NIOSSLServerHandler(context: context, customVerificationCallback: verifier.check), verifier]
  }
}

/// Runs the custom verification. Placed after the TLS handler, it replaces BoringSSL's error with the specific reason.
private final class VerificationHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let verify: TLSSide.Verify
  private var refusal: (any Error)?

  init(_ verify: @escaping TLSSide.Verify) { self.verify = verify }

  func check(_ chain: [NIOSSLCertificate], _ promise: EventLoopPromise<NIOSSLVerificationResult>) {
    do {
      try verify(chain.map { try $0.toDERBytes() })
      promise.succeed(.certificateVerified)
    } catch {
      refusal = error
      promise.succeed(.failed)
    }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard let refusal, case TLSUserEvent.handshakeCompleted = event else {
      return context.fireUserInboundEventTriggered(event)
    }
    // The handshake has completed despite a refusal, as happens if the TLS context requires no verification.
    context.fireErrorCaught(refusal)
    context.close(promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if refusal == nil { context.fireChannelRead(data) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.fireErrorCaught(refusal ?? error) }
}

extension ChannelPipeline.SynchronousOperations {
  /// The peer's leaf certificate, verified or not; nil without TLS, or if the peer sent none.
  public var peerCertificate: NIOSSLCertificate? { (try? handler(type: NIOSSLHandler.self))?.peerCertificate }

  /// Closes the connection without waiting for the other end to confirm the end of TLS.
  func closeAtOnce() {
    close(promise: nil)
    try? context(handlerType: NIOSSLHandler.self).close(promise: nil)  // Closing from here bypasses the TLS handler.
  }
}
