import EtcdAPI

/// A client whose calls cross a network, so that round trips are worth saving.
package protocol RemoteReader: AnyObject, Sendable {
  /// Returns the keys of a read as they arrive. Only the last part has a header, and all others have `more`.
  ///
  /// - Parameters:
  ///   - isStreamed: calls etcd's `RangeStream` instead of `Range`.
  ///   - window: the bytes that the server may send ahead.
  func parts(
    of request: RangeRequest, isStreamed: Bool, window: Int
  ) async throws(EtcdError) -> ResponseStream<RangeResponse>
}

extension Etcd {
  /// Reads a range, and fails if the response is larger than `bytes`.
  package func range(_ request: RangeRequest, atMost bytes: Int?) async throws(EtcdError) -> RangeResponse {
    try await ResponseLimit.$bytes.withValue(bytes) {
      await outcome { () async throws(EtcdError) in try await range(request) }
    }.get()
  }

  /// The network client behind all wrappers. Nil for an embedded node, or if a wrapper changes the results of reads.
  package var remoteReader: (any RemoteReader)? {
    if let reader = self as? any RemoteReader { return reader }
    guard let wrapper = self as? any EtcdWrapper, !wrapper.changesReads else { return nil }
    return wrapper.base.remoteReader
  }
}
