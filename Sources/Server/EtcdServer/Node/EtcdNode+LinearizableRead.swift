extension EtcdNode {
  /// Waits until the state has everything that was acknowledged before this call, on any member.
  ///
  /// - Parameters:
  ///   - allowsStale: whether the current state is good enough, as for etcd's serializable reads.
  ///   - refused: called instead of `then`, with the error, if the state can't be confirmed as recent enough.
  func whenCurrent<Response>(
    allowsStale: Bool = false, or refused: @escaping Completion<Response>, _ then: @escaping @Sendable () -> Void
  ) {
    // Don't wait on an in-memory node or a sole voter, whose state is always current.
    guard !allowsStale, let replicator, !stateMachine.commitsAlone else { return then() }
    replicator.read { error in
      if let error { refused(.failure(error)) } else { then() }
    }
  }
}
