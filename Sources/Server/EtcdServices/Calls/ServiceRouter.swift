import EtcdAPI
import EtcdServer
import EtcdState
import GRPCWire
import NIOCore

/// Routes calls of etcd's gRPC services to a node, by their paths.
///
///     event loop   bytes -> request -> node.put(…, then: )          responses to reads come at once
///     elsewhere                              then(response)         those to writes from the committing thread
///     event loop   bytes <- response <-------'
public final class ServiceRouter: CallRouter {
  let node: EtcdNode
  let slowCalls: SlowCallLog?
  private let certificatesNameUsers: Bool

  /// - Parameter certificatesNameUsers: whether a client without a token is the user in the common name of its verified
  ///   certificate (etcd's `--client-cert-auth`).
  public init(_ node: EtcdNode, certificatesNameUsers: Bool = false, slowCalls: SlowCallLog? = nil) {
    self.slowCalls = slowCalls
    self.node = node
    self.certificatesNameUsers = certificatesNameUsers
  }

  public func open(_ call: ServerCall) -> (any CallReceiver)? {
    Self.methods[call.path]?(self, call)
  }

  public func hasService(_ name: String) -> Bool { Self.services.contains(name) }

  /// Identifies the caller by its token or its certificate.
  func caller(of call: ServerCall) throws(EtcdError) -> Caller {
    // The gateway uses the server's own certificate, which identifies no user.
    let isFromGateway = call.metadata("grpcgateway-accept") != nil
    let commonName = certificatesNameUsers && !isFromGateway ? call.peer.certificate?.commonName : nil
    return try node.caller(token: call.token, commonName: commonName)
  }

  private static let services = Set(methods.keys.map { String($0.dropFirst().prefix { $0 != "/" }) })
}

extension ServerCall {
  /// The token of an earlier login.
  var token: String? { metadata("token") ?? metadata("authorization") }
}
