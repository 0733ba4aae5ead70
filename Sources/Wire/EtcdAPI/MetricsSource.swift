/// An ``Etcd`` whose members have metrics.
public protocol MetricsSource: Sendable {
  /// A member's `/metrics`, in Prometheus's text format.
  func metrics(at endpoint: String) async throws(EtcdError) -> String
}
