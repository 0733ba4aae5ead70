import GRPCWire
import Logging

/// Logs connections that failed. Like etcd, it calls a failed handshake "rejected connection".
public struct ConnectionLog: Sendable {
  private let logger: Logger
  private let ports: TLSSettings.Ports

  public init(_ logger: Logger, for ports: TLSSettings.Ports) {
    self.logger = logger
    self.ports = ports
  }

  /// Logs that a port has stopped accepting connections.
  public func reportFull(_ kind: ConnectionBudget.PortKind, cause: String) {
    logger.warning(
      "too many connections; new ones wait until others close",
      metadata: [
        "listener": "\(kind)", "cause": "\(cause)",
        "remedy": "close idle connections, or restart with a higher limit (ulimit -n, or LimitNOFILE for systemd)",
      ])
  }

  /// Logs the problem of a connection. Listeners call it.
  public func report(_ problem: ConnectionProblem, _ peer: Peer) {
    var metadata: Logger.Metadata = ["remote-addr": "\(peer.addressText)", "error": "\(problem)"]
    switch problem {
    case .tlsFailed(let failure):
      if let refusal = (failure as? TLSFailure)?.error as? CertificateRefusal {
        metadata["remedy"] = "\(refusal.remedy)"
      }
      logger.warning("rejected connection on \(ports == .clients ? "client" : "peer") endpoint", metadata: metadata)
    default: logger.debug("closed connection", metadata: metadata)
    }
  }
}
