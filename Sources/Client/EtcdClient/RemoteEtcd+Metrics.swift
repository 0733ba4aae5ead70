import EtcdAPI
import GRPCWire
import NIOCore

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
