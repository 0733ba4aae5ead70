import TestSupport
import TransportSecurity

/// A server with its log.
struct SecuredNode {
  let served: ServedNode
  let log: LogLines
  let scheme: String

  init(_ settings: TLSSettings?) async throws {
    scheme = settings == nil ? "http" : "https"
    let log = LogLines()
    self.log = log
    let connections = ConnectionLog(log.logger, for: .clients)
    served = try await .start(
      tls: try settings.map { try ReloadingTLS($0, logger: log.logger).serverTLS },
      report: { connections.report($0, $1) })
  }

  var url: String { "\(scheme)://\(served.address)" }
}
