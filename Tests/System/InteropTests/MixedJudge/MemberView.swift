import EtcdAPI
import Foundation
import TestSupport

/// What a member holds, as far as all members of a cluster must agree on it.
struct MemberView: Equatable {
  /// What became of a read with a token.
  enum Verdict {
    case permitted, denied, invalid
  }

  var revision: Int64
  var compactedRevision: Int64
  var hash: UInt32
  var leases: [Int64]
  var alarms: [AlarmMember]
  var isAuthEnabled: Bool
  var authRevision: UInt64
  /// The roles of each user.
  var users: [String: [String]] = [:]
  var roles: [String: [AuthPermission]] = [:]
  /// For each user's last token, while authentication is enabled.
  var tokens: [String: Verdict] = [:]

  /// Reads the member after it has applied all that was acknowledged so far.
  ///
  /// - Parameters:
  ///   - holders: the member's clients with each user's last token.
  ///   - key: what they try to read.
  ///   - last: an earlier view. Its users and roles are kept if the member has counted no change since.
  init(root: any Etcd, holders: [String: any Etcd], key: String, last: MemberView?) async throws {
    // This call is linearizable, so the local reads below are current.
    let userNames = try await root.userList(.init()).users
    // If root's token has just ended, this call renews it. A request for a hash wouldn't.
    let status = try await root.authStatus(.init())
    (isAuthEnabled, authRevision) = (status.enabled, status.authRevision)
    let (hashed, leased, raised) = try await withChildTasks { children in
      let hashed = children.start { try await root.hashKV(.init(), at: root.endpoints[0]) }
      let leased = children.start { try await root.leaseLeases(.init()) }
      let raised = try await root.alarm(.init())
      return try await (hashed.value(), leased.value(), raised)
    }
    (revision, compactedRevision, hash) = (hashed.header.revision, hashed.compactRevision, hashed.hash)
    leases = leased.leases.map(\.id).sorted()
    alarms = raised.alarms.sorted { ($0.alarm.rawValue, $0.memberID) < ($1.alarm.rawValue, $1.memberID) }
    if let last, last.authRevision == authRevision {
      (users, roles) = (last.users, last.roles)
    } else {
      for name in userNames { users[name] = try await root.userGet(.with { $0.name = name }).roles }
      for name in try await root.roleList(.init()).roles {
        roles[name] = try await root.roleGet(.with { $0.role = name }).perm
      }
    }
    for (user, holder) in holders where isAuthEnabled { tokens[user] = try await holder.verdict(onReading: key) }
  }

  /// The parts that differ, as etch and as etcd hold them.
  func differences(fromEtcd other: MemberView) -> String {
    func parts(of view: MemberView) -> [String: String] {
      var parts = [
        "keys": "revision \(view.revision), compacted \(view.compactedRevision), hash \(view.hash)",
        "leases": "\(view.leases)", "alarms": "\(view.alarms)",
        "authentication": "enabled \(view.isAuthEnabled), revision \(view.authRevision)",
      ]
      for (name, roles) in view.users { parts["user \(name)"] = "\(roles)" }
      for (name, verdict) in view.tokens { parts["token of \(name)"] = "\(verdict)" }
      for (name, permissions) in view.roles {
        parts["role \(name)"] = permissions.map { $0.textFormatString().replacing("\n", with: " ") }.joined(
          separator: "| ")
      }
      return parts
    }
    let (ours, theirs) = (parts(of: self), parts(of: other))
    return Set(ours.keys).union(theirs.keys).sorted().filter { ours[$0] != theirs[$0] }
      .map { "\($0)\n  etch: \(ours[$0] ?? "none")\n  etcd: \(theirs[$0] ?? "none")" }.joined(separator: "\n")
  }
}

extension Etcd {
  /// Reads a key from the member's own state.
  func verdict(onReading key: String) async throws -> MemberView.Verdict {
    do throws(EtcdError) {
      _ = try await range(RangeRequest(key, serializable: true))
      return .permitted
    } catch  where error.message == EtcdError.permissionDenied.message {
      return .denied
    } catch  where error.message == EtcdError.invalidAuthToken.message {
      return .invalid
    } catch {
      throw error
    }
  }

  /// Logs in a user whose password is their name.
  func token(of user: String) async throws(EtcdError) -> String {
    try await call(RPCs.authenticate, .with { ($0.name, $0.password) = (user, user) }).token
  }
}
