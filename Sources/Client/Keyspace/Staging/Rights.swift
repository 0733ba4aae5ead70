import Essentials
import EtcdAPI

/// The keys that a client may read and write, as far as it can find out.
///
/// The client checks permissions itself because older etcd releases skip checks in transactions: all of them in a
/// nested transaction before 3.5.28, and those for a put's lease and `prev_kv` before 3.5.30. Such a member would apply
/// a write that newer members refuse.
enum Rights: Sendable {
  case all
  case ranges(user: String, readable: [KeyRange], writable: [KeyRange])
  /// The user is known only to the server, from a token.
  case unknown

  init(of user: String?, on etcd: any Etcd) async throws(EtcdError) {
    do throws(EtcdError) {
      // Listing users succeeds only for root, or if authentication is off.
      _ = try await etcd.userList(AuthUserListRequest())
      self = .all
    } catch {
      guard error.code == .permissionDenied else { throw error }
      guard let user else {
        self = .unknown
        return
      }
      let granted = try await etcd.permissions(of: user)
      self = .ranges(user: user, readable: granted.readableRanges, writable: granted.writableRanges)
    }
  }

  var isUnknown: Bool { if case .unknown = self { true } else { false } }

  /// Throws if the roles don't permit reading the keys of the conditions, or writing those of the operations.
  func check(conditions: [Compare] = [], operations: [RequestOp]) throws(EtcdError) {
    guard case .ranges(let user, let readable, let writable) = self else { return }
    guard conditions.allSatisfy({ readable.cover($0.range) }) else {
      throw Self.refusal(of: user, "reading a key that the transaction must check before it writes")
    }
    // Let an empty key pass, because it is rejected later with a more specific error.
    guard operations.compactMap(\.writtenRange).allSatisfy({ $0.key.isEmpty || writable.cover($0) }) else {
      throw Self.refusal(of: user, "this write")
    }
  }

  /// Throws if a put names a lease that has a key which the user may not write.
  func checkLeases(of operations: [RequestOp], on etcd: any Etcd) async throws(EtcdError) {
    guard case .ranges(let user, let readable, let writable) = self else { return }
    for lease in Set(operations.compactMap(\.put?.lease)) where lease != 0 {
      do throws(EtcdError) {
        let keys = try await etcd.leaseTimeToLive(
          .with {
            $0.id = lease
            $0.keys = true
          }
        ).keys
        if keys.allSatisfy({ writable.cover(KeyRange(key: $0)) }) { continue }
      } catch {
        guard error.code == .permissionDenied else { throw error }
        // The lease has an unreadable key. If that key may be in a write-only range, let the server decide.
        let hasWriteOnlyRanges = !writable.allSatisfy(readable.cover)
        if hasWriteOnlyRanges { continue }
      }
      throw Self.refusal(of: user, "writing every key that is attached to lease \(String(lease, radix: 16))")
    }
  }

  private static func refusal(of user: String, _ action: String) -> EtcdError {
    .permissionDenied.explained(cause: "the roles of user \(user) do not permit \(action)")
  }
}

extension [KeyRange] {
  /// True if these ranges, which must be sorted, together contain all of `range`.
  package func cover(_ range: KeyRange) -> Bool {
    if range.isSingleKey { return contains { $0.contains(range.key) } }
    var firstUncovered = range.key
    for part in self where part.contains(firstUncovered) {
      if part.end == KeyRange.all.end { return true }
      firstUncovered = part.isSingleKey ? part.key + [0] : part.end
    }
    return firstUncovered != range.key && !range.contains(firstUncovered)
  }
}
