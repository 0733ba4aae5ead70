import EtcdAPI
import EtcdServer
import EtcdState
import GRPCWire
import NIOCore

/// Routes calls of etcd's gRPC services to a node, by their paths.
///
/// Requests are decoded on the call's event loop. The node may complete them on another thread, from which the response
/// returns to the event loop.
public final class ServiceRouter: CallRouter {
  let node: EtcdNode
  let slowCalls: SlowCallLog?
  private let usesClientCertAuth: Bool

  /// - Parameter usesClientCertAuth: whether a client without a token is the user in the common name of its verified
  ///   certificate (etcd's `--client-cert-auth`).
  public init(_ node: EtcdNode, usesClientCertAuth: Bool = false, slowCalls: SlowCallLog? = nil) {
    self.slowCalls = slowCalls
    self.node = node
    self.usesClientCertAuth = usesClientCertAuth
  }

  public func open(_ call: ServerCall) -> (any CallReceiver)? {
    Self.methods[call.path]?(self, call)
  }

  public func hasService(_ name: String) -> Bool { Self.services.contains(name) }

  /// Identifies the caller by its token or its certificate.
  func caller(of call: ServerCall) throws(EtcdError) -> Caller {
    // Ignore the certificate of a call from the gateway, because it is the server's own.
    let isFromGateway = call.metadata("grpcgateway-accept") != nil
    let commonName = usesClientCertAuth && !isFromGateway ? call.peer.certificate?.commonName : nil
    return try node.caller(token: call.token, commonName: commonName)
  }

  /// The service names, taken from paths of the form `/SERVICE/METHOD`.
  private static let services = Set(methods.keys.map { path in String(path.dropFirst().prefix { $0 != "/" }) })
}

extension ServerCall {
  /// The token of an earlier login.
  var token: String? { metadata("token") ?? metadata("authorization") }
}
