import EtcdAPI

extension EtcdError {
  /// True if the request was rejected without being applied. After other errors a write may still have happened, even
  /// after "database space exceeded": etcd applies the write that fills the database.
  package var isRefusal: Bool {
    switch code {
    case .invalidArgument, .notFound, .permissionDenied, .failedPrecondition, .outOfRange, .unauthenticated: true
    default: isTooLarge || isMemoryFull || self.is(.tooManyRequests)
    }
  }

  /// True if a request was too large for etcd, gRPC or a proxy, or if a response was too large for either side.
  package var isTooLarge: Bool {
    message.contains("request is too large") || message.contains("message larger than max")
      || message == Self.responseTooLargeText || self.is(.noMemoryForResponse)
  }

  /// True if NOSPACE or CORRUPT is raised.
  package var isAlarm: Bool { self.is(.noSpace, .corrupt) }
}
