import EtcdState

/// Random tokens, whose users only the nodes know (server/auth/simple_token.go).
///
///     abcdefghijklmnop.12     16 random letters, and the index of the log entry that created it
///
/// A token expires when it hasn't been used for a while. It also becomes invalid when its user is deleted or changes
/// the password, and when authentication is disabled.
struct SimpleTokens: Sendable {
  private struct Holder: Sendable {
    var user: String
    var deadline: Duration
  }

  /// How long an unused token remains valid.
  private let lifetime: Duration
  private var holders: [String: Holder] = [:]
  /// The number of tokens at which expired ones are removed.
  private var purgeCount = 64

  init(lifetime: Duration = .seconds(300)) { self.lifetime = lifetime }

  static func makePrefix() -> String {
    let letters = Array("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
    return String((0..<16).map { _ in letters.randomElement()! })
  }

  static func token(prefix: String, index: UInt64) -> String { "\(prefix).\(index)" }

  /// The index of the log entry that created a token.
  static func index(of token: String) -> UInt64? {
    token.lastIndex(of: ".").flatMap { UInt64(token[token.index(after: $0)...]) }
  }

  /// Returns the user of a token, and extends its validity.
  /// - Parameter now: the time by a monotonic clock.
  mutating func use(_ token: String, now: Duration) -> String? {
    guard let holder = holders[token] else { return nil }
    guard now <= holder.deadline else {
      holders[token] = nil
      return nil
    }
    holders[token]?.deadline = now + lifetime
    return holder.user
  }

  /// Updates the tokens after a command has been applied.
  mutating func follow(_ command: LogCommand, index: UInt64, now: Duration) {
    switch command {
    case .authenticate(let login):
      if login.simpleToken.isEmpty { return }
      holders[Self.token(prefix: login.simpleToken, index: index)] = Holder(user: login.name, deadline: now + lifetime)
      if holders.count > purgeCount {
        holders = holders.filter { $0.value.deadline >= now }
        purgeCount = 64 + 2 * holders.count
      }
    case .userDelete(let request): forget(request.name)
    case .userChangePassword(let request): forget(request.name)
    case .authDisable: holders = [:]
    default: break
    }
  }

  private mutating func forget(_ user: String) {
    holders = holders.filter { !$0.value.user.utf8.elementsEqual(user.utf8) }
  }
}
