import EtcdAPI
import GRPCWire
import NIOCore
import Synchronization

/// Exchanges the user's name and password for the token that every call carries, at the first call and whenever the
/// server no longer accepts the token.
final class Authenticator: Sendable {
  typealias Metadata = [(String, String)]

  private enum Token {
    case none
    /// The metadata that carries the token; empty if the server has authentication disabled.
    case known(Metadata)
  }

  private struct State {
    var token = Token.none
    /// The number of tokens received so far. If many calls fail because of the same token, only one renews it.
    var generation = 0
    var renewal: Task<Result<Void, EtcdError>, Never>?
  }

  let user: RemoteEtcd.User?
  private let onAuthDisabled: @Sendable () -> Void
  private let requiresLeader: @Sendable () -> Bool
  private let metadataWithoutUser: Metadata
  private let state = Mutex(State())

  /// - Parameters:
  ///   - token: a token that was issued elsewhere; used if there is no user.
  ///   - requiresLeader: whether a member without a leader has to refuse at once, because there are others to ask.
  init(
    _ user: RemoteEtcd.User?, token: String? = nil, onAuthDisabled: @escaping @Sendable () -> Void,
    requiresLeader: @escaping @Sendable () -> Bool
  ) {
    self.user = user
    self.onAuthDisabled = onAuthDisabled
    self.requiresLeader = requiresLeader
    metadataWithoutUser = token.map { [("token", $0)] } ?? []
  }

  /// The metadata for a call, and the generation of its token; nil if a token must be requested first.
  var metadata: (fields: Metadata, generation: Int)? {
    guard user != nil else { return (metadataWithoutUser, 0) }
    return state.withLock { state in
      if case .known(let fields) = state.token { (fields, state.generation) } else { nil }
    }
  }

  /// True if the server has given the user a token.
  var hasToken: Bool { user != nil && metadata?.fields.isEmpty == false }

  /// Requests a token over this connection, unless another call has already received one after `generation`.
  func renew(after generation: Int, over live: Connector.Live, timeout: Duration) async throws(EtcdError) {
    guard let user else { return }
    let renewal: Task<Result<Void, EtcdError>, Never>? = state.withLock { state in
      guard state.generation == generation else { return state.renewal }
      if let renewal = state.renewal { return renewal }
      let renewal = Task { await self.authenticate(user, over: live, timeout) }
      state.renewal = renewal
      return renewal
    }
    try await renewal?.value.get()
  }

  private func authenticate(
    _ user: RemoteEtcd.User, over live: Connector.Live, _ timeout: Duration
  ) async -> Result<Void, EtcdError> {
    let fields: Result<Metadata, EtcdError>
    do throws(EtcdError) {
      fields = .success([("token", try await requestToken(user, over: live, timeout))])
    } catch  where error.is(.authNotEnabled) {
      // Like etcd's own client, ignore the user if authentication is disabled.
      onAuthDisabled()
      fields = .success([])
    } catch {
      fields = .failure(error)
    }
    return state.withLock { state in
      state.renewal = nil
      switch fields {
      case .success(let metadata):
        state.token = .known(metadata)
        state.generation += 1
        return .success(())
      case .failure(let error):
        return .failure(error)
      }
    }
  }

  private func requestToken(
    _ user: RemoteEtcd.User, over live: Connector.Live, _ timeout: Duration
  ) async throws(EtcdError) -> String {
    var request = AuthenticateRequest()
    request.name = user.name
    request.password = user.password
    let message = request.encoded()
    let answer: ByteBuffer
    do throws(GRPCStatus) {
      answer = try await live.connection.unary(
        path: RPCs.authenticate.path, metadata: requiresLeader() ? RemoteEtcd.requireLeaderMetadata : [],
        message: message, timeout: timeout)
    } catch {
      throw EtcdError(
        error,
        CallFacts(
          method: RPCs.authenticate.method, endpoint: live.endpoint.text, user: user.name, commandTimeout: timeout))
    }
    return try AuthenticateResponse.decoded(from: answer, of: live.endpoint).token
  }
}
