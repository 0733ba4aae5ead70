import EtcdAPI

extension EtcdError {
  /// The reason why the server doesn't start, in etcd's words if it has the same check.
  static func refusal(_ message: String, remedy: String? = nil) -> EtcdError {
    EtcdError(.invalidArgument, message, remedy: remedy)
  }

  static let advertiseClientURLsMissing = refusal(
    "--advertise-client-urls is required when --listen-client-urls is set explicitly",
    remedy: """
      set --advertise-client-urls to the URLs that clients should use, which are often the same as \
      --listen-client-urls
      """
  )
}
