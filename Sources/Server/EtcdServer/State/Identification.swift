import AccessControl
import Essentials
import EtcdAPI
import EtcdState

/// The result of looking up a caller's token or certificate name.
enum Identification {
  case known(Caller)
  /// A JWT that still has to be verified, which is too slow to do under the state machine's lock.
  case unverified(WebTokens, token: String)

  func caller() throws(EtcdError) -> Caller {
    switch self {
    case .known(let caller): return caller
    case .unverified(let tokens, let token):
      guard let claims = tokens.verify(token, now: Date().timeIntervalSince1970) else { throw .invalidAuthToken }
      return .user(name: claims.username, authRevision: claims.revision)
    }
  }
}

extension StateMachine.Core {
  mutating func identify(
    token: String?, commonName: String?, _ credentials: Credentials, now: Duration
  ) throws(EtcdError) -> Identification {
    if let token, state.access.isEnabled {
      switch credentials.tokens {
      case .simple:
        guard let user = tokens.use(token, now: now) else { throw .invalidAuthToken }
        return .known(.user(name: user, authRevision: state.access.revision))
      case .web(let tokens): return .unverified(tokens, token: token)
      }
    }
    guard let commonName else { return .known(.anonymous) }
    return .known(.user(name: commonName, authRevision: state.access.revision))
  }
}
