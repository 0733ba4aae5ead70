import EtcdAPI
import Platform

extension EtcdError {
  /// The refusal of a database, a WAL or a result that doesn't fit.
  package static func tooLarge(
    _ name: String, for limit: SizeLimit,
    remedy: String = "give etch more memory, or let etcd serve the data, after `snapshot restore` if it is a snapshot"
  ) -> EtcdError {
    EtcdError(.resourceExhausted, "\(name) is too large to read into memory", cause: limit.refusalCause, remedy: remedy)
  }
}
