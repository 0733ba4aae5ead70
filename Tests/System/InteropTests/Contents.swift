import EtcdAPI
import EtcdClient
import Foundation
import TestSupport

/// Data of every kind for a server: keys, large values, history, leases, users, roles and an alarm.
struct Contents {
  var keys: Int
  var prefix = "key"

  /// The contents of a server, for comparison.
  struct Summary: Equatable {
    var revision: Int64
    var count: Int64
    var hash: UInt32
    var leases: [String]
    var users: [String]
    var roles: [String]
    var alarms: [String]

    /// The summary of a restored member, which doesn't keep the alarms.
    var withoutAlarms: Summary {
      var summary = self
      summary.alarms = []
      return summary
    }
  }

  func write(to server: RealEtcd) async throws -> Summary {
    let etcd = try Self.client(of: server)
    // An earlier alarm would prevent writes.
    for alarm in try await etcd.alarm(AlarmRequest()).alarms {
      _ = try await etcd.alarm(
        .with {
          $0.action = .deactivate; $0.alarm = .nospace; $0.memberID = alarm.memberID
        })
    }
    try await writeKeys(etcd)
    try await writeLeases(etcd)
    try await writeUsers(etcd)
    let member = try await etcd.memberList(MemberListRequest()).members[0].id
    _ = try await etcd.alarm(
      .with {
        $0.action = .activate; $0.alarm = .nospace; $0.memberID = member
      })
    await etcd.close()
    return try await Self.read(from: server)
  }

  /// Hashing all keys takes long under a sanitizer.
  private static func client(of server: RealEtcd) throws -> RemoteEtcd {
    var configuration = RemoteEtcd.Configuration(endpoints: [server.clientURL])
    configuration.commandTimeout = .seconds(60)
    return try RemoteEtcd(configuration)
  }

  private func writeKeys(_ etcd: RemoteEtcd) async throws {
    for first in stride(from: 0, to: keys, by: 100) {
      var request = TxnRequest()
      for number in first..<min(first + 100, keys) {
        request.success.append(.put("\(prefix)/\(number)", "value \(number)"))
      }
      _ = try await etcd.txn(request)
    }
    let middle = try await etcd.range(RangeRequest("\(prefix)/0")).header.revision
    for number in 0..<3 {
      _ = try await etcd.put(
        .with {
          $0.key = "\(prefix)/large/\(number)".data
          $0.value = Data(repeating: UInt8(number), count: 1 << 20)
        })
    }
    _ = try await etcd.deleteRange(DeleteRangeRequest("\(prefix)/1", "\(prefix)/11"))
    _ = try await etcd.put(PutRequest("\(prefix)/1", "again"))
    _ = try await etcd.compact(
      .with {
        $0.revision = middle; $0.physical = true
      })
    _ = try await etcd.put(PutRequest("\(prefix)/1", "and again"))
  }

  private func writeLeases(_ etcd: RemoteEtcd) async throws {
    for number in Int64(1)...20 {
      let id = number << 40 | Int64(keys)
      _ = try await etcd.leaseGrant(
        .with {
          $0.id = id; $0.ttl = 3600 + number
        })
      _ = try await etcd.put(PutRequest("\(prefix)/leased/\(number)", lease: id))
    }
  }

  private func writeUsers(_ etcd: RemoteEtcd) async throws {
    for user in ["\(prefix)-root", "\(prefix)-alice"] {
      _ = try await etcd.userAdd(
        .with {
          $0.name = user; $0.password = "secret"
        })
      _ = try await etcd.roleAdd(.with { $0.name = user })
      _ = try await etcd.roleGrantPermission(
        .with {
          $0.name = user
          $0.perm = .with {
            $0.permType = .readwrite; $0.key = "a".data; $0.rangeEnd = "b".data
          }
        })
      _ = try await etcd.userGrantRole(
        .with {
          $0.user = user; $0.role = user
        })
    }
  }

  static func read(from server: RealEtcd) async throws -> Summary {
    let etcd = try Self.client(of: server)
    let range = try await etcd.range(
      .with {
        $0.key = Data([0]); $0.rangeEnd = Data([0]); $0.countOnly = true
      })
    let hash = try await etcd.hashKV(HashKVRequest(), at: etcd.endpoints[0])
    var leases: [String] = []
    for lease in try await etcd.leaseLeases(LeaseLeasesRequest()).leases.sorted(by: { $0.id < $1.id }) {
      let told = try await etcd.leaseTimeToLive(
        .with {
          $0.id = lease.id; $0.keys = true
        })
      leases.append("\(lease.id) \(told.grantedTtl) \(told.keys.map { String(decoding: $0, as: UTF8.self) })")
    }
    var users: [String] = []
    for user in try await etcd.userList(AuthUserListRequest()).users {
      users.append("\(user) \(try await etcd.userGet(.with { $0.name = user }).roles)")
    }
    var roles: [String] = []
    for role in try await etcd.roleList(AuthRoleListRequest()).roles {
      roles.append("\(role) \(try await etcd.roleGet(.with { $0.role = role }).perm)")
    }
    let alarms = try await etcd.alarm(AlarmRequest()).alarms.map { "\($0.memberID) \($0.alarm)" }
    await etcd.close()
    return Summary(
      revision: range.header.revision, count: range.count, hash: hash.hash, leases: leases, users: users, roles: roles,
      alarms: alarms)
  }
}
