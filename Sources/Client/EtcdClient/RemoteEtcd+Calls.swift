import EtcdAPI
import GRPCWire
import NIOCore
import SwiftProtobuf

extension RemoteEtcd {
  /// Makes a unary call, and repeats it according to ``RetryPolicy``.
  public func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    let pinned = try endpoint.map(connector(at:))
    let message = request.encoded()
    let size = request.responseSize
    let answer = try await attempt(rpc.method, at: pinned, needsLeader: !request.isServedLocally) {
      (live, metadata, timeLeft) async throws(GRPCStatus) -> ByteBuffer in
      if CommandTimeout.excludesUpload {
        return try await live.connection.upload(path: rpc.path, metadata: metadata, message: message, timeout: timeLeft)
      }
      return try await live.connection.unary(
        path: rpc.path, metadata: metadata, message: message, timeout: timeLeft, expecting: size)
    }
    let response = try Response.decoded(from: answer.result, of: answer.live.endpoint)
    if let list = MemberList(in: response) {
      // If the caller chose the endpoint, don't use its member list for failover. Use the list to verify other servers
      // only if the user configured that endpoint too.
      if pinned == nil { connector.failoverEndpoints?.learn(list, at: answer.live.endpoint) }
      if pinned == nil || connector.given.contains(answer.live.endpoint) { memberDialer.learn(list, over: answer.live) }
    }
    return response
  }

  /// Metadata that makes a member without a leader refuse a call at once. Without it, the call would wait for a leader
  /// until it times out, although other members may have one.
  static let requireLeaderMetadata: Authenticator.Metadata = [("hasleader", "true")]

  /// One attempt of a call, with the metadata to send and the time left.
  typealias Attempt<Result> = (
    _ live: Connector.Live, _ metadata: Authenticator.Metadata, _ timeLeft: Duration
  ) async throws(GRPCStatus) -> Result

  /// Runs `body` until it succeeds or may no longer be retried, connecting and logging in as needed.
  ///
  /// - Parameters:
  ///   - pinned: the connector of a specific endpoint; nil for any.
  ///   - needsLeader: whether a member without a leader can't answer.
  ///   - fallback: a connection that still serves an open stream. The first attempt uses it if there is no current one.
  func attempt<Result>(
    _ method: EtcdMethod, at pinned: Connector? = nil, needsLeader: @autoclosure () -> Bool = false,
    fallback: Connector.Live? = nil, _ body: Attempt<Result>
  ) async throws(EtcdError) -> (result: Result, live: Connector.Live) {
    // An address that the user didn't configure is verified against the member list, so fetch the list first.
    if let pinned, memberDialer.needsMemberList(for: pinned.given[0]) { _ = try await memberList(MemberListRequest()) }
    let connector = pinned ?? self.connector
    try await awaitStartup(of: connector)
    let canFailOver = connector.canFailOver
    let requiresLeader = canFailOver && needsLeader()
    let timeout = commandTimeout
    let callStart = ContinuousClock.now
    var deadline = callStart + timeout
    var attempts = 0
    var hasRenewedToken = false
    /// True once a connection was refused. It stays true while the restarting server accepts but doesn't answer.
    var wasRefused = false
    /// The server's last error. If the time runs out later, this error is reported, as it says more than a timeout.
    var lastServerError: (status: GRPCStatus, facts: CallFacts)?
    var loginFailure: EtcdError?
    while true {
      let live: Connector.Live
      if let current = connector.live {
        live = current
      } else if let fallback, attempts == 0 {
        live = fallback
      } else {
        do throws(EtcdError) {
          live = try await connection(of: connector, isPinned: pinned != nil, until: deadline)
        } catch {
          guard error.code == .unavailable else { throw error }
          if error.connectionProblem == .refused { wasRefused = true }
          // A server that refuses connections may be restarting. Don't count the time of its shutdown against the call.
          if pinned == nil, wasRefused,
            let extendedDeadline = deadlineAllowingForShutdown(ofCallAt: callStart, timeout: timeout),
            extendedDeadline > deadline
          {
            deadline = extendedDeadline
            continue
          }
          if let lastServerError { throw EtcdError(lastServerError.status, lastServerError.facts) }
          throw loginFailure ?? error
        }
      }
      if authenticator.metadata == nil {
        do throws(EtcdError) {
          try await logIn(after: 0, over: live, of: connector, until: deadline)
        } catch {
          guard canFailOver, error.code == .unavailable, deadline > .now else { throw error }
          loginFailure = error
          connector.leave(live)
          continue
        }
        hasRenewedToken = true
      }
      let (metadata, generation) = authenticator.metadata!
      let start = ContinuousClock.now
      func report(_ failure: String?) {
        configuration.observer?(
          CallReport(method: method.path, endpoint: live.endpoint.text, took: .now - start, failure: failure))
      }
      do throws(GRPCStatus) {
        let result = try await body(
          live, requiresLeader ? metadata + Self.requireLeaderMetadata : metadata, deadline - .now)
        report(nil)
        return (result, live)
      } catch {
        report(error.message)
        attempts += 1
        let facts = CallFacts(
          method: method, endpoint: live.endpoint.text, user: authenticator.user?.name, commandTimeout: timeout)
        let lacksLeader = requiresLeader && error.origin == .peer && error.message == EtcdError.noLeader.message
        let decision = method.retryPolicy.decide(
          code: error.isBroken ? .unavailable : EtcdError.Code(rawValue: error.code.rawValue) ?? .unknown,
          message: error.message,
          isUnsent: lacksLeader || (error.isSafeToRetry && error.code == .unavailable),
          hasUser: authenticator.user != nil, hasRenewedToken: hasRenewedToken, hasOthers: canFailOver)
        // Restart the timeout, because it excludes upload time, and the token may have expired during the upload.
        if decision == .againWithNewToken, CommandTimeout.excludesUpload { deadline = .now + timeout }
        // Ignore the attempt limit while there is no leader, because an election can outlast it.
        let isExhausted = deadline <= .now || (attempts >= RetryPolicy.attemptsMax && !lacksLeader)
        switch decision {
        case .againWithNewToken where !isExhausted:
          try await logIn(after: generation, over: live, of: connector, until: deadline)
          hasRenewedToken = true
        case .again where !isExhausted:
          connector.leave(live)
          let hasCompletedRound = attempts % connector.endpoints.count == 0
          if hasCompletedRound { try await pause(until: deadline) }
        default:
          throw await failure(error, facts, after: lastServerError, over: live, of: connector)
        }
        if error.isResponse { lastServerError = (error, facts) }
      }
    }
  }

  /// Requests a token from an endpoint that is trusted with the password. The token then works on every member.
  private func logIn(
    after generation: Int, over live: Connector.Live, of owner: Connector, until deadline: ContinuousClock.Instant
  ) async throws(EtcdError) {
    let isTrusted = owner === connector || connector.given.contains(live.endpoint)
    let trusted = isTrusted ? live : try await connector.connection(until: deadline)
    let trustedOwner = isTrusted ? owner : connector
    do throws(EtcdError) {
      try await renewToken(after: generation, over: trusted, of: trustedOwner, until: deadline)
    } catch {
      if error.code == .deadlineExceeded {
        let facts = CallFacts(
          method: RPCs.authenticate.method, endpoint: trusted.endpoint.text, commandTimeout: commandTimeout)
        var timeout = await explained(
          timeout: .unanswered(facts), facts, over: trusted, of: trustedOwner)
        timeout.isLoginTimeout = true
        throw timeout
      }
      if !isTrusted, error.code == .unavailable { connector.leave(trusted) }
      throw error
    }
  }

  /// Requests a token over `live`, or over a new connection of its owner if `live` no longer takes calls. A proxy that
  /// limits the age of connections may send GOAWAY together with the refusal of the old token.
  func renewToken(
    after generation: Int, over live: Connector.Live, of owner: Connector, until deadline: ContinuousClock.Instant
  ) async throws(EtcdError) {
    do throws(EtcdError) {
      try await authenticator.renew(after: generation, over: live, timeout: deadline - .now)
    } catch {
      guard error.code == .unavailable, !live.connection.isOpen,
        let replacement = try? await owner.connection(until: deadline, .oneRound)
      else { throw error }
      try await authenticator.renew(after: generation, over: replacement, timeout: deadline - .now)
    }
  }

  /// Before the first connection, waits until `startupDeadline` for a server that is still starting.
  private func awaitStartup(of connector: Connector) async throws(EtcdError) {
    guard let deadline = configuration.startupDeadline, !hasConnected.load(ordering: .relaxed), .now < deadline,
      // Don't wait for a specific member among several, because it may be down permanently.
      connector === self.connector || self.connector.given.count == 1
    else { return }
    _ = try await connector.connection(until: deadline, .untilDeadline)
    hasConnected.store(true, ordering: .relaxed)
  }

  private func connection(
    of connector: Connector, isPinned: Bool, until deadline: ContinuousClock.Instant
  ) async throws(EtcdError) -> Connector.Live {
    var waitPolicy: Connector.WaitPolicy?
    if configuration.waitsForFirstServer, !hasConnected.load(ordering: .relaxed) {
      waitPolicy = .untilDeadline
    } else if isPinned {
      waitPolicy = .oneRound
    }
    let live = try await connector.connection(until: deadline, waitPolicy)
    hasConnected.store(true, ordering: .relaxed)
    return live
  }

  /// The error of a call that isn't repeated. The next call goes to another endpoint if this one is unavailable.
  private func failure(
    _ status: GRPCStatus, _ facts: CallFacts, after lastServerError: (status: GRPCStatus, facts: CallFacts)?,
    over live: Connector.Live, of connector: Connector
  ) async -> EtcdError {
    if case .local(.deadlineExceeded, _) = status.origin, let lastServerError {
      connector.leave(live)
      return EtcdError(lastServerError.status, lastServerError.facts)
    }
    let failure = EtcdError(status, facts)
    switch failure.code {
    case .deadlineExceeded:
      // Renew the token for the next call, because a recreated cluster hangs on an old token instead of rejecting it.
      if authenticator.hasToken, let generation = authenticator.metadata?.generation {
        Task {
          try await logIn(after: generation, over: live, of: connector, until: .now + configuration.commandTimeout)
        }
      }
      return await explained(timeout: failure, facts, over: live, of: connector)
    case .unavailable:
      connector.leave(live)
      return failure
    default: return failure
    }
  }

  private func pause(until deadline: ContinuousClock.Instant) async throws(EtcdError) {
    do {
      try await Task.sleep(until: min(deadline, .now + RetryPolicy.pause))
    } catch {
      throw .cancelled
    }
  }

  private static let statusTimeout = Duration.milliseconds(500)
  /// Up to this many bytes may be a ping or a proxy's acknowledgement rather than part of a response.
  private static let idleTrafficBytesMax = 1024

  /// Throws unless the member responds at once, and has a leader.
  func requestStatus(over live: Connector.Live) async throws(GRPCStatus) {
    // A member checks that it has a leader before it checks the user, so this needs no login.
    _ = try await live.connection.unary(
      path: RPCs.status.path, metadata: (authenticator.metadata?.fields ?? []) + Self.requireLeaderMetadata,
      message: ByteBuffer(), timeout: Self.statusTimeout)
  }

  /// Finds out why a connected member didn't respond in time, and sends the next call elsewhere.
  private func explained(
    timeout: EtcdError, _ facts: CallFacts, over live: Connector.Live, of connector: Connector
  ) async -> EtcdError {
    var isDead = false
    defer { connector.leave(live, isDead: isDead) }
    let bytesBefore = await live.connection.receivedBytes
    do throws(GRPCStatus) {
      try await requestStatus(over: live)
      return timeout.explained(cause: "the member is up and has a leader, but didn't complete the request in time")
    } catch {
      if error.message == EtcdError.noLeader.message {
        return timeout.explained(
          cause: "the member is up, but its cluster has no leader: too few members are up and connected",
          remedy: facts.withWriteWarning(EtcdError.quorumRemedy))
      }
      if error.origin == .peer {
        return timeout.explained(cause: "the member is up, but didn't complete the request in time")
      }
      isDead = !Task.isCancelled
      guard await live.connection.receivedBytes - bytesBefore > Self.idleTrafficBytesMax else {
        return timeout.explained(cause: ConnectionFailure.unresponsive.cause)
      }
      return timeout.explained(cause: "data is still arriving: the network may be too slow for a response of this size")
    }
  }
}

extension Message {
  /// The size to expect of the response to this request. Only a read of a range of keys gets an unusual size.
  var responseSize: ResponseSize {
    guard let read = self as? RangeRequest, !read.rangeEnd.isEmpty else { return .usual }
    return ResponseLimit.bytes.map(ResponseSize.atMost) ?? .large
  }

  /// True if a member answers this request from its own data, which needs no leader.
  fileprivate var isServedLocally: Bool {
    switch self {
    case let request as RangeRequest: request.serializable
    case let request as MemberListRequest: !request.linearizable
    case is StatusRequest, is HashRequest, is HashKVRequest, is DefragmentRequest, is LeaseLeasesRequest: true
    default: false
    }
  }
}
