import EtcdAPI
import GRPCWire
import Platform

/// The facts about a failed call that its error message uses.
struct CallFacts: Sendable {
  var method: EtcdMethod
  var endpoint: String
  var user: String?
  var commandTimeout: Duration
}

extension EtcdError {
  /// Converts a failed call's status, with cause and remedy if known.
  init(_ status: GRPCStatus, _ facts: CallFacts) {
    let code = Code(rawValue: status.code.rawValue) ?? .unknown
    switch status.origin {
    case .peer where status.message == EtcdError.notSupportedForLearner.message:
      // Since etcd 3.6 the code is `failedPrecondition`, although another member can still serve the call.
      self = EtcdError.notSupportedForLearner.explained(facts)
    case .peer:
      self = EtcdError(code, status.message).explained(facts)
    case .local(.cancelled, _):
      self = .cancelled
    case .local(.deadlineExceeded, _):
      self = .unanswered(facts)
    case .local where status.isBroken:
      self = .broken(status, facts)
    case .local(.httpStatus(let number), _):
      self = .fromProxy(number, code, facts) ?? .notEtcd(status, code, facts)
    case .local(.messageRefused, _) where code == .resourceExhausted:
      self = .responseTooLarge(for: .response, afterWrite: facts.isWrite)
    case .local(.notGRPC, _):
      self = .notEtcd(status, code, facts)
    case .local:
      self = EtcdError(
        code, status.message, cause: "the request to \(facts.endpoint) was interrupted when its connection closed")
    }
  }

  /// After a write, the message differs, so that callers don't take it for a refusal and send the write again.
  static func responseTooLarge(for limit: SizeLimit, afterWrite: Bool = false) -> EtcdError {
    EtcdError(
      .resourceExhausted,
      afterWrite ? "the request was applied, but its response is too large to read into memory" : responseTooLargeText,
      cause: limit.refusalCause, remedy: fewerKeysRemedy)
  }

  private static func broken(_ status: GRPCStatus, _ facts: CallFacts) -> EtcdError {
    EtcdError(
      .unavailable, "the connection to \(facts.endpoint) broke before the response arrived", cause: status.message,
      remedy: facts.isWrite
        ? "check whether the write was applied before retrying"
        : "try again, or list more members in --endpoints so that etch can fail over")
  }

  private static func notEtcd(_ status: GRPCStatus, _ code: Code, _ facts: CallFacts) -> EtcdError {
    EtcdError(
      code, "\(facts.endpoint) is not etcd", cause: status.message,
      remedy: "use the client URL of a server that runs etcd 3.4 or later")
  }

  /// Explains an HTTP status that a proxy in front of etcd typically sends. Returns nil for any other status.
  private static func fromProxy(_ status: Int, _ code: Code, _ facts: CallFacts) -> EtcdError? {
    let proxy = "the proxy at \(facts.endpoint)"
    func unanswered(_ cause: String, _ remedy: String) -> EtcdError {
      EtcdError(
        code, "\(proxy) received no response from etcd",
        cause: "\(cause) (HTTP status \(status))", remedy: facts.withWriteWarning(remedy))
    }
    return switch status {
    case 502:
      unanswered(
        "the proxy could not connect to the member, or lost its connection",
        "check the proxy's log and the members behind the proxy")
    case 503:
      unanswered("none of the members behind the proxy is up", "check the proxy's log and the members behind the proxy")
    case 504:
      unanswered(
        "the proxy timed out while waiting for etcd",
        "check the members behind the proxy, or increase the proxy's timeout")
    case 413:
      // Use the code and the closing words of etcd's own error, so that callers recognize it and send less.
      EtcdError(
        .invalidArgument, "\(proxy) rejected the request: request is too large",
        cause: "the request exceeds the proxy's size limit (HTTP status 413); nothing was applied",
        remedy: "use smaller values or transactions, or raise the proxy's limit (client_max_body_size in nginx)")
    case 429:
      EtcdError(
        code, "\(proxy) rejected the request",
        cause: "the proxy's rate limit was exceeded (HTTP status 429)", remedy: "try again later")
    case 401, 403:
      EtcdError(
        code, "\(facts.endpoint) rejected the request",
        cause: "the request was rejected by a server other than etcd (HTTP status \(status))",
        remedy: "if the endpoint is a proxy, check its access rules; otherwise use the client URL of an etcd server")
    default: nil
    }
  }

  /// The error for a call that got no response within the command's time limit.
  static func unanswered(_ facts: CallFacts) -> EtcdError {
    EtcdError(
      .deadlineExceeded, "no response from \(facts.endpoint) within \(facts.commandTimeout.secondsText)",
      remedy: facts.withWriteWarning("allow more time with --command-timeout"))
  }

  private func explained(_ facts: CallFacts) -> EtcdError {
    // gRPC refuses a very large request before etcd sees it. Explain that like etcd's "request is too large".
    let key = message.hasPrefix("grpc: received message larger than max") ? EtcdError.requestTooLarge.message : message
    if self.is(.invalidAuthToken), facts.user == nil {
      return explained(
        cause: "the token has expired, or its signature doesn't match the server's key",
        remedy: "pass a new token with --auth-jwt-token")
    }
    if self.is(.downgradeUnsupported) { return .downgradeUnsupported }
    if self.is(.leaseNotFound) { return .leaseNotFound }
    if self.is(.noMemoryForResponse) { return .noMemoryForResponse }
    if self.is(.noMemoryAfterWrite) { return .noMemoryAfterWrite }
    if isMemoryFull { return explained(remedy: EtcdError.memoryFullRemedy) }
    if self.is(.noSpace) {
      return .quotaExceeded(
        cause: "the database reached its quota (--quota-backend-bytes), so the cluster accepts no more writes")
    }
    if let (cause, remedy) = EtcdError.explanations[key] { return explained(cause: cause, remedy: remedy) }
    switch facts.user {
    case _ where self.is(.userEmpty, .maintenanceUserEmpty):
      return explained(
        cause: "authentication is enabled at \(facts.endpoint), but no user was specified",
        remedy: "log in with --user NAME[:PASSWORD]")
    case let user? where self.is(.authFailed) && user.contains(":"):
      // Don't show the name, because the part after the colon may have been meant as the password.
      return explained(
        cause:
          "the user doesn't exist, or the password is wrong; beside a separate password, a colon is part of the name",
        remedy: "pass either NAME:PASSWORD, or the name and the password separately")
    case let user? where self.is(.authFailed):
      return explained(
        cause: "user '\(user)' doesn't exist, or the password is wrong",
        remedy: "check the user name and password passed to --user")
    case let user where self.is(.permissionDenied, .maintenanceDenied) && facts.method.isAdministrative:
      let subject = user.map { "user '\($0)'" } ?? "the user in the client certificate or token"
      return explained(
        cause: "this request requires the root role, which \(subject) does not have",
        remedy: "log in as a user with the root role: pass `--user root`, or run `login root` at the prompt")
    case let user? where self.is(.permissionDenied):
      return explained(
        cause: "user '\(user)' has no role that permits this request",
        remedy: """
          use a different --user, or log in as root, check the user's roles with `user get`, and grant access with \
          `role grant-permission`
          """
      )
    case nil where self.is(.permissionDenied):
      return explained(
        cause:
          "authentication is enabled, and no client certificate or token identifies a user who has this permission",
        remedy:
          "log in with --user NAME[:PASSWORD], or use a client certificate whose common name (CN) is the user name")
    // gRPC says "unknown method" or "unknown service". Other `unimplemented` errors come from a method that exists.
    case _ where code == .unimplemented && message.hasPrefix("unknown "):
      return explained(
        cause: "\(facts.endpoint) does not support \(facts.method.path)",
        remedy: "check that the server runs etcd 3.4 or later; some requests need a newer release")
    case _ where code == .deadlineExceeded || message == "context deadline exceeded":
      // The server reports the deadline that we sent, with various codes.
      return EtcdError.unanswered(facts)
    default: return self
    }
  }

  static let quorumRemedy = "start the members that are down to regain quorum; `etch status` shows what to do"

  private static let explanations: [String: (cause: String, remedy: String)] = [
    streamWithOrder.message: ("streamed results are always sorted by key", "omit --stream"),
    streamWithFilter.message: ("streamed results can't be filtered by revision", "omit --stream"),
    noLeader.message: (
      "the member responds, but its cluster has no leader: too few members are up and connected", quorumRemedy
    ),
    timeout.message: (
      "the member responds, but the request wasn't committed in time: the cluster is overloaded or has no leader",
      "see `etch status` and the members' logs"
    ),
    timeoutDueToLeaderFailure.message: (
      "the leader failed during the request", "if the request was a write, check whether it was applied; then try again"
    ),
    timeoutDueToConnectionLost.message: (
      "the member lost its connection to the leader during the request",
      "if the request was a write, check whether it was applied; then try again"
    ),
    leaderChanged.message: ("another member became leader during the request", "try again"),
    corrupt.message: (
      "a member detected that the members' data is inconsistent, and raised the CORRUPT alarm",
      SharedAdvice.differingData()
    ),
    compacted.message: (
      "the requested revision was compacted", "use a later revision, or omit the revision to read the latest data"
    ),
    futureRevision.message: (
      "the requested revision doesn't exist yet, or hasn't reached this member",
      "use an earlier revision, or omit the revision to read the latest data"
    ),
    requestTooLarge.message: (
      "requests are limited by the server's --max-request-bytes, 1.5 MiB by default",
      "use smaller values or transactions"
    ),
    tooManyOps.message: (
      "transactions are limited by the server's --max-txn-ops, 128 operations by default",
      "raise the server's --max-txn-ops, or split the transaction if it doesn't have to be atomic"
    ),
    authNotEnabled.message: ("authentication is disabled in this cluster", "omit --user"),
    // Expiry or a member's restart can't be the cause, because the client has already retried with a new token.
    invalidAuthToken.message: (
      "the authentication token was not accepted, although etch had just logged in",
      """
      if the members use JWT, check that they all have the same keys in --auth-token, and that their clocks agree. \
      Otherwise, check that the member is connected to the leader
      """
    ),
    memberNotEnoughStarted.message: (
      "after this change, too few members would be running to form a quorum",
      "start the stopped members, then try again"
    ),
    notSupportedForLearner.message: (
      "the member is a learner, which only supports serializable reads",
      "use a voting member's endpoint, or promote the learner with `member promote`"
    ),
    tooManyRequests.message: ("too many committed requests are waiting to be applied on the server", "try again later"),
    stopped.message: (
      "the member is shutting down", "try again, or list more members in --endpoints so that etch can fail over"
    ),
  ]
}

extension EtcdMethod {
  /// True if no permission on keys affects the call, so that a denial means that it requires the root role.
  fileprivate var isAdministrative: Bool {
    ["etcdserverpb.Cluster", "etcdserverpb.Maintenance", "etcdserverpb.Auth"].contains(service)
      || path == RPCs.compact.path
  }
}

extension GRPCStatus {
  /// True if the connection closed, or if the call was reset or ended without a status. The last two happen when a
  /// proxy loses its member, or when a TLS server shuts down.
  var isBroken: Bool {
    switch origin {
    case .local(.connectionClosed, _): true
    case .local(.notGRPC, _): code == .internal
    case .local(.reset, _): [.internal, .cancelled, .unavailable].contains(code)
    default: false
    }
  }

  /// True if a member or a proxy has sent the status.
  var isResponse: Bool {
    if case .local(.httpStatus, _) = origin { true } else { origin == .peer }
  }
}

extension CallFacts {
  /// Returns the remedy, preceded by a warning against a blind retry if the call was a write.
  func withWriteWarning(_ remedy: String) -> String {
    isWrite ? "check whether the write was applied before retrying; \(remedy)" : remedy
  }

  /// Whether repeating the call could do harm. Calls of the Maintenance service, such as Defragment, are repeatable.
  var isWrite: Bool { method.effect == .writes && method.service != "etcdserverpb.Maintenance" }
}

extension Duration {
  /// The duration as text, such as `5s` or `0.25s`.
  var secondsText: String {
    let milliseconds = Int64(self / .milliseconds(1))
    let (seconds, rest) = milliseconds.quotientAndRemainder(dividingBy: 1000)
    guard rest != 0 else { return "\(seconds)s" }
    // Adding 1000 and dropping the leading 1 pads the milliseconds to three digits.
    var digits = String(1000 + rest).dropFirst()
    while digits.last == "0" { digits = digits.dropLast() }
    return "\(seconds).\(digits)s"
  }
}
