import EtcdAPI
import Foundation
import SwiftProtobuf
import TestSupport

@testable import EtcdServices

/// The kinds of callers that a server must tell apart.
enum AccessCaller: String, CaseIterable, Sendable {
  case anonymous
  case withUnknownToken
  case withExpiredToken
  /// The user of ``withRight``, with a token from before the last change of users and roles.
  case withOldToken
  case withoutRight
  /// May read and write the keys below `a/`.
  case withRight
  /// Has no token, but a certificate with the name of a user who has the same right.
  case withCertificate
  /// Has a certificate whose name isn't a user.
  case withOtherCertificate
  case root
}

/// A request, and the callers that may make it while authentication is enabled.
struct AccessCase: Sendable, CustomStringConvertible {
  let method: EtcdMethod
  let request: [UInt8]
  let allowed: Set<AccessCaller>
  private let detail: String

  var description: String { detail.isEmpty ? method.name : "\(method.name) (\(detail))" }

  /// The same request for the JSON gateway.
  let json: String
}

extension Set<AccessCaller> {
  static var everyone: Self { Self(AccessCaller.allCases) }
  /// Callers with a name. As in etcd, it doesn't have to be a user's.
  static var named: Self { everyone.subtracting([.anonymous, .withUnknownToken, .withExpiredToken]) }
  /// Callers with permission for the keys below `a/`.
  static var readers: Self { [.withRight, .withCertificate, .root] }
  /// Callers with the role for these keys. An old token is enough to read one's own role.
  static var holders: Self { readers.union([.withOldToken]) }
  static var administrators: Self { [.root] }
}

extension AccessCase {
  static let password = "the right one"
  /// The lease of the key `a/leased`.
  static let ownLease: Int64 = 100
  /// The lease of the key `b/leased`.
  static let otherLease: Int64 = 200

  /// Requests to every RPC. Permitted ones leave users, keys and members as they are.
  static let all: [AccessCase] = keys + leases + cluster + maintenance + locks + auth

  private static func ask<Request: Message, Response>(
    _ rpc: RPC<Request, Response>, _ allowed: Set<AccessCaller>, _ detail: String = "",
    _ fill: (inout Request) -> Void = { _ in }
  ) -> AccessCase {
    var request = Request()
    fill(&request)
    // The messages can be encoded: they have no required fields.
    let bytes: [UInt8] = try! request.serializedBytes()
    return AccessCase(
      method: rpc.method, request: bytes, allowed: allowed, detail: detail,
      json: String(decoding: JSONFromMessage.text(of: bytes, as: rpc.method.request), as: UTF8.self))
  }

  private static let keys = [
    ask(RPCs.range, .readers) { $0.key = "a/1".data },
    ask(RPCs.range, .readers, "serializable") {
      $0.key = "a/1".data
      $0.serializable = true
    },
    ask(RPCs.range, .administrators, "all keys") {
      $0.key = Data([0])
      $0.rangeEnd = Data([0])
      $0.countOnly = true
    },
    ask(RPCs.rangeStream, .readers) { $0.key = "a/1".data },
    ask(RPCs.put, .readers) { $0 = PutRequest("a/1", "x") },
    ask(RPCs.put, .administrators, "with the lease of other keys") { $0 = PutRequest("a/2", lease: otherLease) },
    ask(RPCs.deleteRange, .readers) { $0 = DeleteRangeRequest("a/none") },
    ask(RPCs.txn, .readers, "write") { $0 = TxnRequest([.put("a/1", "x")]) },
    ask(RPCs.txn, .readers, "read") { $0 = TxnRequest([.range("a/1")]) },
    ask(RPCs.txn, .administrators, "nested") { $0 = TxnRequest([.txn(TxnRequest([.put("b/1")]))]) },
    ask(RPCs.txn, .administrators, "comparison") { $0 = TxnRequest(if: [.version("b/1", .greater, 0)], []) },
    ask(RPCs.compact, .administrators) { $0.revision = 1 << 40 },
    ask(RPCs.watch, .readers) { $0.createRequest.key = "a/1".data },
    ask(RPCs.watch, .administrators, "from a key on") {
      $0.createRequest.key = "a/1".data
      $0.createRequest.rangeEnd = Data([0])
    },
  ]

  private static let leases = [
    ask(RPCs.leaseGrant, .named) { $0.ttl = 600 },
    ask(RPCs.leaseRevoke, .named, "without keys") { $0.id = 404 },
    ask(RPCs.leaseKeepAlive, .readers) { $0.id = ownLease },
    ask(RPCs.leaseKeepAlive, .administrators, "with other keys") { $0.id = otherLease },
    ask(RPCs.leaseTimeToLive, .named) { $0.id = otherLease },
    ask(RPCs.leaseTimeToLive, .administrators, "with other keys") {
      $0.id = otherLease
      $0.keys = true
    },
    ask(RPCs.leaseLeases, .administrators, "with other keys"),
  ]

  private static let cluster = [
    // The cluster has as many learners as it may have.
    ask(RPCs.memberAdd, .administrators) { ($0.peerUrls, $0.isLearner) = (["http://127.0.0.1:1"], true) },
    ask(RPCs.memberRemove, .administrators) { $0.id = 1 },
    ask(RPCs.memberUpdate, .administrators) {
      $0.id = 1
      $0.peerUrls = ["http://127.0.0.1:1"]
    },
    ask(RPCs.memberList, .named),
    ask(RPCs.memberPromote, .administrators) { $0.id = 1 },
  ]

  private static let maintenance = [
    ask(RPCs.alarm, .named, "list") { $0.action = .get },
    ask(RPCs.alarm, .administrators, "disarm") {
      $0.action = .deactivate
      $0.alarm = .nospace
    },
    ask(RPCs.status, .named),
    ask(RPCs.defragment, .administrators),
    ask(RPCs.hash, .administrators),
    ask(RPCs.hashKV, .administrators),
    ask(RPCs.snapshot, .administrators),
    ask(RPCs.moveLeader, .administrators) { $0.targetID = 1 },
    ask(RPCs.downgrade, .administrators) { $0.action = .cancel },
  ]

  private static let auth = [
    ask(RPCs.authenticate, .everyone) {
      $0.name = "alice"
      $0.password = password
    },
    ask(RPCs.authenticate, [], "wrong password") {
      $0.name = "alice"
      $0.password = "a wrong one"
    },
    ask(RPCs.authenticate, [], "no such user") {
      $0.name = "nobody"
      $0.password = password
    },
    ask(RPCs.authenticate, [], "user without a password") { $0.name = "bob" },
    ask(RPCs.authEnable, .administrators),
    ask(RPCs.authStatus, .administrators),
    ask(RPCs.userAdd, .administrators) {
      $0.name = "alice"
      $0.password = "x"
    },
    ask(RPCs.userGet, [.withRight, .withOldToken, .root], "oneself") { $0.name = "alice" },
    ask(RPCs.userList, .administrators),
    ask(RPCs.userDelete, .administrators) { $0.name = "nobody" },
    ask(RPCs.userChangePassword, .administrators) {
      $0.name = "nobody"
      $0.password = "x"
    },
    ask(RPCs.userGrantRole, .administrators) {
      $0.user = "alice"
      $0.role = "none"
    },
    ask(RPCs.userRevokeRole, .administrators) {
      $0.name = "alice"
      $0.role = "none"
    },
    ask(RPCs.roleAdd, .administrators) { $0.name = "a" },
    ask(RPCs.roleGet, .holders) { $0.role = "a" },
    ask(RPCs.roleList, .administrators),
    ask(RPCs.roleDelete, .administrators) { $0.role = "none" },
    ask(RPCs.roleGrantPermission, .administrators) {
      $0.name = "none"
      $0.perm.key = "a/".data
    },
    ask(RPCs.roleRevokePermission, .administrators) {
      $0.role = "none"
      $0.key = "a/".data
    },
    // The last one, because afterwards everybody is served.
    ask(RPCs.authDisable, .administrators),
  ]

  /// With a lease, each caller is the same owner and the same candidate, so that none waits for another.
  private static let locks = [
    ask(RPCs.lock, .readers) {
      $0.name = "a/lock".data
      $0.lease = ownLease
    },
    ask(RPCs.unlock, .readers) { $0.key = "a/lock/64".data },
    ask(RPCs.campaign, .readers) {
      $0.name = "a/vote".data
      $0.lease = ownLease
    },
    ask(RPCs.proclaim, .readers) {
      $0.leader = .with { ($0.name, $0.key, $0.rev) = ("a/vote".data, "a/vote/1".data, 1) }
    },
    ask(RPCs.leader, .readers) { $0.name = "a/vote".data },
    ask(RPCs.observe, .readers) { $0.name = "a/vote".data },
    ask(RPCs.resign, .readers) {
      $0.leader = .with { ($0.name, $0.key, $0.rev) = ("a/vote".data, "a/vote/1".data, 1) }
    },
  ]
}
