import EtcdState

/// The table of etcd's `simple` auth tokens, which maps random strings to users (server/auth/simple_token.go).
///
///     abcdefghijklmnop.12     16 random letters, which are the secret, and an index of the log
///
/// Every member derives the token from the login's log entry, but releases disagree on the index. etch therefore logs
/// each login twice in a row, so that there is one token that all releases accept:
///
///     index of the login's entry                            12    13
///     suffix in etcd 3.4 to 3.5.2 (index)                  .12   .13
///     suffix in etcd since 3.5.3 (index - 1)               .11   .12
///
/// In this example, etch issues `.12`, and accepts both `.12` and `.13`.
///
/// A token expires when it hasn't been used for a while. It also becomes invalid when its user is deleted or changes
/// the password, and when authentication is disabled.
struct SimpleTokens: Sendable {
  private struct Session: Sendable {
    var user: String
    /// The index of the login's last entry.
    var index: UInt64
    var deadline: Duration
  }

  /// How long an unused token remains valid.
  private let lifetime: Duration
  /// The logins, keyed by the token's random prefix.
  private var sessions: [String: Session] = [:]
  /// Expired sessions are removed when there are more than this many. The limit follows the number of live sessions.
  private var purgeThreshold = 64

  init(lifetime: Duration = .seconds(300)) { self.lifetime = lifetime }

  static func makePrefix() -> String {
    let letters = Array("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
    return String((0..<16).map { _ in letters.randomElement()! })
  }

  /// The token for a client whose login ends with the entry at `index`.
  static func token(prefix: String, index: UInt64) -> String { "\(prefix).\(index - 1)" }

  /// Whether a token is unknown, but an entry after `applied` may create it. Entry `applied + 1` can create a token
  /// with the suffix `applied`, hence `>=`.
  func awaits(_ token: String, applied: UInt64) -> Bool {
    guard let (prefix, index) = Self.parts(of: token) else { return false }
    return index >= applied && session(prefix, index) == nil
  }

  /// Returns the user of a token, and extends its validity.
  /// - Parameter now: the time by a monotonic clock.
  mutating func use(_ token: String, now: Duration) -> String? {
    guard let (prefix, index) = Self.parts(of: token), let session = session(prefix, index) else { return nil }
    guard now <= session.deadline else {
      sessions[prefix] = nil
      return nil
    }
    sessions[prefix]?.deadline = now + lifetime
    return session.user
  }

  /// Updates the tokens after a command has been applied.
  mutating func follow(_ command: LogCommand, index: UInt64, now: Duration) {
    switch command {
    case .authenticate(let login):
      if login.simpleToken.isEmpty { return }
      sessions[login.simpleToken] = Session(user: login.name, index: index, deadline: now + lifetime)
      if sessions.count > purgeThreshold {
        sessions = sessions.filter { $0.value.deadline >= now }
        purgeThreshold = 64 + 2 * sessions.count
      }
    case .userDelete(let request): forget(request.name)
    case .userChangePassword(let request): forget(request.name)
    case .authDisable: sessions = [:]
    default: break
    }
  }

  private static func parts(of token: String) -> (prefix: String, index: UInt64)? {
    guard let dot = token.utf8.lastIndex(of: UInt8(ascii: ".")) else { return nil }
    return UInt64(token[dot...].dropFirst()).map { (String(token[..<dot]), $0) }
  }

  private func session(_ prefix: String, _ index: UInt64) -> Session? {
    guard let session = sessions[prefix], index == session.index || index == session.index - 1 else { return nil }
    return session
  }

  private mutating func forget(_ user: String) {
    sessions = sessions.filter { !$0.value.user.utf8.elementsEqual(user.utf8) }  // Names compare as bytes, as in etcd.
  }
}
