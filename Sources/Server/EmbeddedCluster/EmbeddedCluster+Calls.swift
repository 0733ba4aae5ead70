import EtcdAPI
import EtcdServer

extension EmbeddedCluster {
  /// Passes a request to a node.
  typealias CallStart<Response> = (EtcdNode, @escaping EtcdNode.Completion<Response>) -> Void

  static let defaultTimeout = Duration.seconds(5)
  private static let clusterServicePath = "/\(RPCs.memberAdd.method.service)/"
  private var timeout: Duration { CommandTimeout.current ?? Self.defaultTimeout }

  /// Makes a call through the leader, and repeats it if ``RetryPolicy`` allows that.
  ///
  ///     quorum, leader     returns the leader's response
  ///     quorum, no leader  waits for an election
  ///     no quorum          fails at once, with an error that says how to restore the quorum
  func callLeader<Response: Sendable>(
    _ method: EtcdMethod, _ begin: CallStart<Response>
  ) async throws(EtcdError) -> Response {
    // Refresh afterwards, because a call to the Cluster service may change the membership.
    defer { if method.path.utf8.starts(with: Self.clusterServicePath.utf8) { registry.refresh() } }
    let deadline = runtime.now + timeout
    while true {
      let process = try await leader(until: deadline)
      let isSoleMember = registry.read { $0.membership.members.count == 1 }
      do throws(EtcdError) {
        return try await process.calls.wait(until: deadline) { complete in
          process.submit(asSoleMember: isSoleMember) { begin($0, complete) }
        }
      } catch {
        // Treat these errors like an unsent request, because a node returns them only if the request had no effect.
        let isUnsent = error.is(.noLeader, .leaderChanged)
        let decision = method.retryPolicy.decide(
          code: error.code, message: error.message, isUnsent: isUnsent, hasUser: false, hasRenewedToken: false,
          hasOthers: true)
        guard decision == .again, runtime.now < deadline else {
          throw explained(error, mayHaveEffect: !isUnsent && method.retryPolicy == .writeOnce)
        }
        try await sleepBeforeRetry()
      }
    }
  }

  /// Makes a call through one node.
  /// - Parameter needsLeader: whether the node needs a leader for the answer.
  func call<Response: Sendable>(
    at endpoint: String, needsLeader: Bool, _ begin: CallStart<Response>
  ) async throws(EtcdError) -> Response {
    let name = try name(of: endpoint)
    let deadline = runtime.now + timeout
    let process = try running(name)
    if needsLeader {
      _ = try await leader(until: deadline)
      let isCutOff = registry.read { state in
        guard let leader = state.quorum.leader else { return false }
        return leader != name && !state.faults.areConnected(name, leader)
      }
      if isCutOff { throw EtcdError.cutOff.explained(run: ["lab heal"]) }
    }
    return try await process.calls.wait(until: deadline) { begin(process.node, $0) }
  }

  /// Makes a call that any node can answer without the others. Prefers the leader.
  func callAnyNode<Response: Sendable>(_ begin: CallStart<Response>) async throws(EtcdError) -> Response {
    let process = try anyRunningNode()
    return try await process.calls.wait(until: runtime.now + timeout) { begin(process.node, $0) }
  }

  /// The leader, or any running node.
  func anyRunningNode() throws(EtcdError) -> NodeProcess {
    let process = registry.read { state in
      state.quorum.leader.flatMap { state[$0]?.active } ?? state.slots.lazy.compactMap(\.active).first
    }
    if let process { return process }
    throw noQuorumError()
  }

  private func leader(until deadline: Duration) async throws(EtcdError) -> NodeProcess {
    while true {
      let (quorum, process) = registry.read { state in
        (state.quorum, state.quorum.leader.flatMap { state[$0]?.active })
      }
      if let process { return process }
      guard quorum.isReached else { throw noQuorumError() }
      do throws(EtcdError) {
        try await registry.waitForChange(from: quorum, until: deadline)
      } catch {
        guard error == .timeout else { throw error }
        let failure = EtcdError.noLeader.explained(
          cause: "no leader was elected within \(timeout.components.seconds) seconds")
        throw faults.isEmpty ? failure.explained(remedy: "try again") : failure.explained(run: ["lab heal"])
      }
    }
  }

  /// Waits for a leader without a time limit.
  func waitForLeader() async throws(EtcdError) {
    while true {
      let quorum = quorum
      if quorum.leader != nil { return }
      try await registry.waitForChange(from: quorum, until: nil)
    }
  }

  private func sleepBeforeRetry() async throws(EtcdError) {
    do { try await Task.sleep(for: RetryPolicy.pause) } catch { throw .cancelled }
  }

  // MARK: Error messages

  /// The error for a lost quorum, with the command that restores it by starting a node or healing the network.
  func noQuorumError() -> EtcdError {
    let (quorum, slots, voters) = registry.read { ($0.quorum, $0.slots, $0.membership.voters) }
    let error = EtcdError(.unavailable, "no quorum: \(quorum)")
    let runningVoterCount = slots.count(where: { $0.active != nil && voters.contains($0.name) })
    if runningVoterCount >= quorum.neededCount { return error.explained(run: ["lab heal"]) }
    if let paused = slots.first(where: \.isPaused) { return error.explained(run: ["lab resume \(paused.name)"]) }
    let names = slots.map(\.name)
    // Suggest a stopped node, or else a voter that was added but never started, whose name may still be empty.
    let down = slots.first { $0.process == nil }?.name ?? voters.first { !names.contains($0) }
    guard let down else { return error.explained(remedy: "start a stopped node with `lab start NODE`") }
    if down.isEmpty { return error.explained(remedy: "name and start the added member with `lab start NAME`") }
    return error.explained(run: ["lab start \(down)"])
  }

  /// Explains an unavailable node or a timeout by a lost quorum, and warns if the request may still take effect.
  /// - Parameter mayHaveEffect: whether the request may still be applied after it has failed.
  private func explained(_ error: EtcdError, mayHaveEffect: Bool) -> EtcdError {
    guard error.code == .unavailable || error.code == .deadlineExceeded else { return error }
    if !quorum.isReached {
      let cause = mayHaveEffect ? "the request had already been sent, and may still take effect" : nil
      return noQuorumError().explained(cause: cause)
    }
    guard error.remedy == nil, error.commands.isEmpty, mayHaveEffect else { return error }
    return error.explained(remedy: "the request may still have been applied; check before retrying")
  }

  /// Finds a node by its name or a client URL that its member has published.
  func name(of endpoint: String) throws(EtcdError) -> String {
    if registry.read({ $0[endpoint] }) != nil { return endpoint }
    // Refresh first, because members can publish new URLs at any time.
    registry.refresh()
    let member = registry.read { state in
      state.membership.members.first { $0.clientUrls.contains(endpoint) }.map(state.membership.name)
    }
    if let member { return member }
    throw EtcdError(
      .invalidArgument, "no node has the endpoint \(endpoint)",
      remedy: "use one of these endpoints: \(endpoints.joined(separator: ", "))")
  }
}
