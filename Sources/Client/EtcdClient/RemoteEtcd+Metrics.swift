import EtcdAPI
import GRPCWire
import NIOCore

extension RemoteEtcd: MetricsSource {
  /// Reads a member's `/metrics`, in Prometheus's text format.
  public func metrics(at url: String) async throws(EtcdError) -> String { try await metricsResponse(at: url).text }

  /// - Parameter extendedDeadline: a later deadline that replaces the command timeout once the page begins to arrive.
  package func metricsResponse(at url: String, extendedDeadline: ContinuousClock.Instant? = nil)
    async throws(EtcdError) -> PageResponse
  {
    let endpoint = try Endpoint(url)
    do {
      let request = PageRequest(
        dialer: dialer, endpoint: endpoint, deadline: .now + commandTimeout, extendedDeadline: extendedDeadline)
      return try await request.fetch()
    } catch let error as EtcdError {
      throw error
    } catch let error as GRPCConnectionError {
      throw ConnectionFailure.combined([(endpoint, ConnectionFailure(error, endpoint, dialer.tls))])
    } catch let error as SSHFailure {
      throw ConnectionFailure.combined([(endpoint, ConnectionFailure(.unreachable(error), endpoint, dialer.tls))])
    } catch {
      let cause = (error as? IOError)?.plainReason ?? "\(error)"
      var failure = EtcdError(.unavailable, "cannot read the metrics of \(endpoint.text)", cause: cause)
      failure.connectionProblem = (error as? PageRequest.Failure)?.problem
      throw failure
    }
  }
}
