/// A stream of responses with back-pressure: the producer creates the next element only on request, so a slow reader
/// doesn't fill the memory.
public struct ResponseStream<Response: Sendable>: AsyncSequence, Sendable {
  private let pull: @Sendable () async throws(EtcdError) -> Response?
  private let onCancel: @Sendable () -> Void

  /// - Parameters:
  ///   - next: returns the next response, or nil at the end. Called by one task at a time.
  ///   - cancel: ends the stream at its source. May be called more than once and from any thread.
  public init(
    next: @escaping @Sendable () async throws(EtcdError) -> Response?, cancel: @escaping @Sendable () -> Void
  ) {
    self.pull = next
    self.onCancel = cancel
  }

  public func next() async throws(EtcdError) -> Response? { try await pull() }

  /// Ends the stream. A pending ``next()`` returns nil.
  public func cancel() { onCancel() }

  public func makeAsyncIterator() -> Iterator { Iterator(stream: self) }

  public struct Iterator: AsyncIteratorProtocol {
    let stream: ResponseStream

    public mutating func next() async throws(EtcdError) -> Response? { try await stream.next() }

    public mutating func next(isolation actor: isolated (any Actor)?) async throws(EtcdError) -> Response? {
      try await stream.next()
    }
  }
}
