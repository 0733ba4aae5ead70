import EtcdAPI
import EtcdState

extension EtcdNode {
  /// Identifies the caller of an RPC.
  ///
  /// - Parameters:
  ///   - token: the value of `token` in the call's metadata, or else of `authorization`.
  ///   - commonName: the common name in the client's verified certificate, if certificates identify users
  ///     (`--client-cert-auth`). Omit it for calls through the gateway, which uses the server's own certificate. A
  ///     token takes precedence.
  /// - Throws: `invalidAuthToken` if authentication is enabled and the token is invalid or has expired.
  public func caller(token: String?, commonName: String?) throws(EtcdError) -> Caller {
    if token == nil && commonName == nil { return .anonymous }
    return try stateMachine.identify(token: token?.withoutScheme, commonName: commonName).caller()
  }

  /// Waits until this member has applied the login that created a token, as etcd does. A client that logs in at one
  /// member may call another before the login's entry is applied there. Usually, `then` is called at once.
  public func awaitLogin(of token: String, then: @escaping @Sendable () -> Void) {
    guard case .simple = stateMachine.credentials.tokens, stateMachine.awaitsLogin(of: token.withoutScheme) else {
      return then()
    }
    let continueDespiteError: Completion<Void> = { _ in then() }
    whenCurrent(or: continueDespiteError, then)
  }
}

extension String {
  /// The token without the `Bearer` that HTTP clients write before it.
  fileprivate var withoutScheme: String { hasPrefix("Bearer ") ? String(dropFirst("Bearer ".count)) : self }
}
