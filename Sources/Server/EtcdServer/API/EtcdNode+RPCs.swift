import EtcdAPI
import EtcdState
import SwiftProtobuf

/// The handler of one unary RPC. Both the in-process shell and network clients call the node through it.
///
/// As in ``RPC``, `Request` and `Response` aren't constrained to `Message`, because that would slow down startup.
public final class NodeFunction<Request: Sendable, Response: Sendable>: Sendable {
  public typealias Answer = @Sendable (EtcdNode, Request, Caller, @escaping EtcdNode.Completion<Response>) -> Void
  public typealias Validation = @Sendable (EtcdNode, Request) throws(EtcdError) -> Void

  public let method: EtcdMethod
  public let answer: Answer
  /// Validates a request before its caller is identified, because etcd reports an invalid request ahead of an invalid
  /// token. `answer` repeats the validation.
  public let validate: Validation
  /// An upper estimate of a response's encoded size; 0 if no response is large.
  public let encodedSize: @Sendable (Response) -> Int

  fileprivate init(
    _ rpc: RPC<Request, Response>,
    _ function: @escaping @Sendable (EtcdNode) -> (Request, Caller, @escaping EtcdNode.Completion<Response>) -> Void,
    encodedSize: @escaping @Sendable (Response) -> Int = { _ in 0 }, validate: @escaping Validation = { _, _ in }
  ) {
    method = rpc.method
    answer = { node, request, caller, then in function(node)(request, caller, then) }
    self.encodedSize = encodedSize
    self.validate = validate
  }
}

extension NodeFunction: AnyNodeFunction where Request: Message, Response: Message {}

/// A ``NodeFunction`` for messages of any type.
public protocol AnyNodeFunction: AnyObject, Sendable {
  associatedtype Request: Message & Sendable
  associatedtype Response: Message & Sendable
  var method: EtcdMethod { get }
  var answer: @Sendable (EtcdNode, Request, Caller, @escaping EtcdNode.Completion<Response>) -> Void { get }
  var validate: @Sendable (EtcdNode, Request) throws(EtcdError) -> Void { get }
  var encodedSize: @Sendable (Response) -> Int { get }
}

extension EtcdNode {
  public static let functions: [any AnyNodeFunction] = [
    NodeFunction(
      RPCs.range, EtcdNode.range(_:by:then:), validate: { _, request throws(EtcdError) in try request.validate() }),
    NodeFunction(
      RPCs.put, EtcdNode.put(_:by:then:), validate: { _, request throws(EtcdError) in try request.validate() }),
    NodeFunction(
      RPCs.deleteRange, EtcdNode.deleteRange(_:by:then:), encodedSize: { $0.encodedSize },
      validate: { _, request throws(EtcdError) in try request.validate() }),
    NodeFunction(
      RPCs.txn, EtcdNode.txn(_:by:then:), encodedSize: { $0.encodedSize },
      validate: { node, request throws(EtcdError) in try request.validate(maxOperations: node.maxTxnOps) }),
    NodeFunction(RPCs.compact, EtcdNode.compact(_:by:then:)),

    NodeFunction(RPCs.leaseGrant, EtcdNode.leaseGrant(_:by:then:)),
    NodeFunction(RPCs.leaseRevoke, EtcdNode.leaseRevoke(_:by:then:)),
    NodeFunction(RPCs.leaseTimeToLive, EtcdNode.leaseTimeToLive(_:by:then:), encodedSize: { $0.encodedSize }),
    NodeFunction(RPCs.leaseLeases, EtcdNode.leaseLeases(_:by:then:)),

    NodeFunction(RPCs.memberAdd, EtcdNode.memberAdd(_:by:then:)),
    NodeFunction(RPCs.memberRemove, EtcdNode.memberRemove(_:by:then:)),
    NodeFunction(RPCs.memberUpdate, EtcdNode.memberUpdate(_:by:then:)),
    NodeFunction(RPCs.memberList, EtcdNode.memberList(_:by:then:)),
    memberPromote(withToken: nil),

    NodeFunction(RPCs.alarm, EtcdNode.alarm(_:by:then:)),
    NodeFunction(RPCs.status, EtcdNode.status(_:by:then:)),
    NodeFunction(RPCs.defragment, EtcdNode.defragment(_:by:then:)),
    NodeFunction(RPCs.hash, EtcdNode.hash(_:by:then:)),
    NodeFunction(RPCs.hashKV, EtcdNode.hashKV(_:by:then:)),
    NodeFunction(RPCs.moveLeader, EtcdNode.moveLeader(_:by:then:)),
    NodeFunction(RPCs.downgrade, EtcdNode.downgrade(_:by:then:)),

    NodeFunction(RPCs.authenticate, EtcdNode.authenticate(_:by:then:)),
    NodeFunction(RPCs.authEnable, EtcdNode.authEnable(_:by:then:)),
    NodeFunction(RPCs.authDisable, EtcdNode.authDisable(_:by:then:)),
    NodeFunction(RPCs.authStatus, EtcdNode.authStatus(_:by:then:)),
    NodeFunction(RPCs.userAdd, EtcdNode.userAdd(_:by:then:)),
    NodeFunction(RPCs.userGet, EtcdNode.userGet(_:by:then:)),
    NodeFunction(RPCs.userList, EtcdNode.userList(_:by:then:)),
    NodeFunction(RPCs.userDelete, EtcdNode.userDelete(_:by:then:)),
    NodeFunction(RPCs.userChangePassword, EtcdNode.userChangePassword(_:by:then:)),
    NodeFunction(RPCs.userGrantRole, EtcdNode.userGrantRole(_:by:then:)),
    NodeFunction(RPCs.userRevokeRole, EtcdNode.userRevokeRole(_:by:then:)),
    NodeFunction(RPCs.roleAdd, EtcdNode.roleAdd(_:by:then:)),
    NodeFunction(RPCs.roleGet, EtcdNode.roleGet(_:by:then:)),
    NodeFunction(RPCs.roleList, EtcdNode.roleList(_:by:then:)),
    NodeFunction(RPCs.roleDelete, EtcdNode.roleDelete(_:by:then:)),
    NodeFunction(RPCs.roleGrantPermission, EtcdNode.roleGrantPermission(_:by:then:)),
    NodeFunction(RPCs.roleRevokePermission, EtcdNode.roleRevokePermission(_:by:then:)),
  ]

  /// The function for MemberPromote, which needs the caller's auth token to forward the request to the leader.
  public static func memberPromote(
    withToken token: String?
  ) -> NodeFunction<MemberPromoteRequest, MemberPromoteResponse> {
    NodeFunction(RPCs.memberPromote) { node in { node.memberPromote($0, token: token, by: $1, then: $2) } }
  }

  /// The functions by the type of their request, which differs for each RPC.
  private static let functionsByRequest: [ObjectIdentifier: any AnyNodeFunction] = {
    func key(_ function: some AnyNodeFunction) -> ObjectIdentifier { ObjectIdentifier(type(of: function).Request.self) }
    return Dictionary(uniqueKeysWithValues: functions.map { (key($0), $0) })
  }()

  /// Returns the function that answers a unary RPC.
  public static func function<Request: Message, Response: Message>(
    for rpc: RPC<Request, Response>
  ) -> NodeFunction<Request, Response> {
    guard let function = functionsByRequest[ObjectIdentifier(Request.self)] else {
      preconditionFailure("\(rpc.path) has no function in this table")
    }
    // Skip the cast's check, because it would make an in-memory put about 10% slower.
    return unsafeDowncast(function, to: NodeFunction<Request, Response>.self)
  }
}
