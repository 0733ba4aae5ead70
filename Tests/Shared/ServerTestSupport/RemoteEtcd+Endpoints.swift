import EtcdAPI
import EtcdClient
import TestSupport

extension RemoteEtcd {
  convenience init(
    _ endpoints: String..., command: Duration = .seconds(60), configure: (inout Configuration) -> Void = { _ in }
  ) throws(EtcdError) {
    var configuration = Configuration(endpoints: endpoints)
    // Longer than the default, because the machine may be under load.
    configuration.commandTimeout = command
    configuration.dialTimeout = .seconds(30)
    configure(&configuration)
    try self.init(configuration)
  }
}

/// The error of a call that must fail.
func failure(_ body: () async throws(EtcdError) -> some Any) async -> EtcdError? {
  do throws(EtcdError) {
    _ = try await body()
    return nil
  } catch {
    return error
  }
}

func failureOfGet(on etcd: RemoteEtcd, _ request: RangeRequest = RangeRequest("a")) async -> EtcdError? {
  await failure { () async throws(EtcdError) in try await etcd.range(request) }
}
