/// When to repeat a failed call. Equal to etcd's own client (client/v3/retry.go and retry_interceptor.go of 3.5).
///
/// Any call is retried if:
/// - it was never sent, or the server's GOAWAY showed that it wasn't processed;
/// - the member is a learner, and there are other endpoints;
/// - users or roles changed during the call ("revision of auth store is old");
/// - its token was refused. It is then retried only once, with a new token.
///
/// A `repeatable` call is also retried after the code `unavailable`, which includes a broken connection.
///
/// A retry goes to the next endpoint, up to 100 times and within the call's time limit. Unlike etcd's client, etch
/// doesn't repeat a write after REFUSED_STREAM, because HAProxy sends that code even for calls that it has forwarded.
public enum RetryPolicy: Sendable {
  case repeatable
  case writeOnce

  public static let attemptsMax = 100
  /// Pause after all endpoints were tried.
  public static let pause = Duration.milliseconds(25)

  public enum Decision: Equatable, Sendable {
    case fail
    case again
    /// Log in again and retry. A user who is authenticated by a certificate has no token, and only retries.
    case againWithNewToken
  }

  /// - Parameters:
  ///   - isUnsent: the call was certainly not processed.
  ///   - hasUser: a user and password are configured.
  ///   - hasRenewedToken: this call has already got a new token.
  ///   - hasOthers: there is more than one endpoint.
  public func decide(
    code: EtcdError.Code, message: String, isUnsent: Bool, hasUser: Bool, hasRenewedToken: Bool,
    hasOthers: Bool
  ) -> Decision {
    if isUnsent { return .again }
    if hasOthers && message == EtcdError.notSupportedForLearner.message { return .again }
    if message == EtcdError.authOldRevision.message { return .againWithNewToken }
    let isTokenRefused = message == EtcdError.invalidAuthToken.message || message == EtcdError.userEmpty.message
    if isTokenRefused && hasUser && !hasRenewedToken { return .againWithNewToken }
    let mayRetry = self == .repeatable && code == .unavailable
    return mayRetry ? .again : .fail
  }
}
