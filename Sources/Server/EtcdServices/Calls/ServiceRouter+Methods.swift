import EtcdAPI
import EtcdServer
import GRPCWire

extension ServiceRouter {
  typealias Method = @Sendable (ServiceRouter, ServerCall) -> any CallReceiver

  static let methods: [String: Method] = {
    var methods = streams.merging(lockMethods) { _, _ in preconditionFailure("a method's path is in two tables") }
    for function in EtcdNode.functions { methods[function.method.path] = unary(function) }
    methods[RPCs.range.path] = { RangeCall($0, $1) }
    methods[RPCs.memberPromote.path] = { UnaryCall($0, $1, EtcdNode.memberPromote(withToken: $1.token)) }
    return methods
  }()

  private static let streams: [String: Method] = [
    RPCs.rangeStream.path: { RangeStreamCall($0, $1) },
    RPCs.watch.path: { WatchCall($0, $1) },
    RPCs.leaseKeepAlive.path: { KeepAliveCall($0, $1) },
    RPCs.snapshot.path: { SnapshotCall($0, $1) },
    HealthCall.checkPath: { HealthCall($1, isWatch: false) },
    HealthCall.watchPath: { HealthCall($1, isWatch: true) },
  ]

  private static func unary(_ function: some AnyNodeFunction) -> Method { { UnaryCall($0, $1, function) } }
}
