import EtcdServer
import GRPCWire
import Logging

/// Logs calls that take long, with the client that made them: etcd's `--warning-unary-request-duration`.
public final class SlowCallLog: Sendable {
  let limit: Duration
  private let logger: Logger

  public init(_ logger: Logger, limit: Duration) {
    self.logger = logger
    self.limit = limit
  }

  func report(_ request: Any, of call: ServerCall, took: Duration) {
    logger.warning(
      "request stats",
      metadata: [
        "time spent": .stringConvertible(took), "remote": "\(call.peer.addressText)", "response type": "\(call.path)",
        "request content": "\((request as? any LoggableRequest)?.summary ?? "")",
      ])
  }
}
