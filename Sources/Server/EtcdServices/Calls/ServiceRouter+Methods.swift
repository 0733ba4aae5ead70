import EtcdAPI
import EtcdServer
import GRPCWire

extension ServiceRouter {
  /// Creates the receiver that handles one call of a gRPC method.
  typealias Method = @Sendable (ServiceRouter, ServerCall) -> any CallReceiver

  static let methods: [String: Method] = {
    var methods = streamAndHealthMethods.merging(lockMethods) { _, _ in
      preconditionFailure("a method's path is in two tables")
    }
    for function in EtcdNode.functions { methods[function.method.path] = unary(function) }
    // Override two generic handlers: Range encodes straight from the store, and MemberPromote needs the token.
    methods[RPCs.range.path] = { RangeCall($0, $1) }
    methods[RPCs.memberPromote.path] = { UnaryCall($0, $1, EtcdNode.memberPromote(withToken: $1.token)) }
    return methods
  }()

  private static let streamAndHealthMethods: [String: Method] = [
    RPCs.rangeStream.path: { RangeStreamCall($0, $1) },
    RPCs.watch.path: { WatchCall($0, $1) },
    RPCs.leaseKeepAlive.path: { KeepAliveCall($0, $1) },
    RPCs.snapshot.path: { SnapshotCall($0, $1) },
    HealthCall.checkPath: { HealthCall($1, isWatch: false) },
    HealthCall.watchPath: { HealthCall($1, isWatch: true) },
  ]

  private static func unary(_ function: some AnyNodeFunction) -> Method { { UnaryCall($0, $1, function) } }
}
