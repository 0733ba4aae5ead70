import Essentials
import EtcdAPI

/// The keys that a client may write, as far as it can find out.
enum WriteRights: Sendable {
  case all
  case ranges([KeyRange])
  /// The user is known only to the server, from a certificate or a token.
  case unknown

  init(of user: String?, on etcd: any Etcd) async throws(EtcdError) {
    do throws(EtcdError) {
      // Every release answers this if authentication is off, and otherwise only for root.
      _ = try await etcd.userList(AuthUserListRequest())
      self = .all
    } catch {
      guard error.code == .permissionDenied else { throw error }
      guard let user else {
        self = .unknown
        return
      }
      self = .ranges(try await etcd.permittedRanges(of: user, without: .read))
    }
  }

  /// True if it is certain that the server permits this write. Only then may it be sent in a nested transaction, where
  /// etcd has long checked no permissions.
  func permit(_ range: KeyRange) -> Bool {
    guard case .ranges(let granted) = self else { return !isUnknown }
    if range.isSingleKey { return granted.contains { $0.contains(range.key) } }
    var next = range.key
    for part in granted where part.contains(next) {
      if part.end == KeyRange.all.end { return true }
      next = part.isSingleKey ? part.key + [0] : part.end
    }
    return next != range.key && !range.contains(next)
  }

  var isUnknown: Bool { if case .unknown = self { true } else { false } }
}
