import EtcdAPI
import EtcdClient
import Synchronization
import TestSupport

/// A cluster of two members, one of etch and one of etcd, with clients that use the same token at both.
struct MixedPair {
  final class Member: Sendable {
    let server: RealEtcd
    /// Logs in by itself, at this member.
    let root: RemoteEtcd
    let anonymous: RemoteEtcd
    /// The client with each user's last token.
    fileprivate let holders = Mutex<[String: any Etcd]>([:])

    fileprivate init(_ server: RealEtcd) throws {
      self.server = server
      root = try Self.client(of: server) { $0.user = .init(name: "root", password: "root") }
      anonymous = try Self.client(of: server) { _ in }
    }

    func client(of user: String) -> any Etcd { holders.withLock { $0[user] } ?? anonymous }

    /// Sends no token while authentication is disabled, when early releases of etcd refuse one.
    func client(of user: String, in view: MemberView) -> any Etcd { view.isAuthEnabled ? client(of: user) : anonymous }

    func view(reading key: String, after last: MemberView? = nil) async throws -> MemberView {
      try await MemberView(root: root, holders: holders.withLock { $0 }, key: key, last: last)
    }

    fileprivate static func client(
      of server: RealEtcd, _ configure: (inout RemoteEtcd.Configuration) -> Void
    ) throws -> RemoteEtcd {
      var configuration = RemoteEtcd.Configuration(endpoints: [server.clientURL])
      (configuration.dialTimeout, configuration.commandTimeout) = (.seconds(60), .seconds(60))
      configure(&configuration)
      return try RemoteEtcd(configuration)
    }
  }

  let etch: Member
  let etcd: Member

  init(with release: RealEtcd.Release) async throws {
    // The timeout outlasts the stalls of a busy machine, so that no request is lost in an election.
    let flags = ["--unsafe-no-fsync", "--bcrypt-cost", "4", "--election-timeout", "4000"]
    let servers = try await RealEtcd.startCluster(of: [release, .etch], .init(arguments: flags))
    (etcd, etch) = try (Member(servers[0]), Member(servers[1]))
  }

  /// Replaces the user's token at both members by one from this member.
  func logIn(_ user: String, at issuer: Member) async throws {
    let token = try await issuer.anonymous.token(of: user)
    for member in [etch, etcd] {
      let client = try Member.client(of: member.server) { $0.token = token }
      await member.holders.withLock { $0.updateValue(client, forKey: user) }?.close()
    }
  }

  /// Makes the follower the leader.
  func moveLeader() async throws {
    let ours = try await etch.root.status(.init(), at: etch.server.clientURL)
    let theirs = try await etcd.root.status(.init(), at: etcd.server.clientURL)
    let (leader, follower) = ours.leader == ours.header.memberID ? (etch, theirs) : (etcd, ours)
    _ = try await leader.root.moveLeader(.with { $0.targetID = follower.header.memberID })
    // The new leader has taken over the leases once it has applied an entry of its own.
    for member in [etch, etcd] { _ = try await member.root.alarm(.init()) }
  }

  func close() async {
    for member in [etch, etcd] {
      for client in member.holders.withLock({ $0.values }) + [member.root, member.anonymous] { await client.close() }
    }
  }
}
