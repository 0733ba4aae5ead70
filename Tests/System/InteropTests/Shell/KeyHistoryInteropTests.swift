import EtcdAPI
import EtcdClient
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct KeyHistoryInteropTests {
  @Test(
    "The same holds on etcd, whose older releases get no slices", .needsEtcd,
    arguments: RealEtcd.releases + [RealEtcd.newest].filter { $0 == .newest })
  func real(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    var configuration = RemoteEtcd.Configuration(endpoints: [server.clientURL])
    (configuration.commandTimeout, configuration.dialTimeout) = (.seconds(60), .seconds(30))
    let etcd = try RemoteEtcd(configuration)
    let version = try await etcd.call(RPCs.status, StatusRequest()).version.split(separator: ".").compactMap { Int($0) }
    try await LongHistoryCheck.run(
      on: etcd, isSliced: !version.lexicographicallyPrecedes(version[1] == 4 ? [3, 4, 31] : [3, 5, 13]))
    await etcd.close()
  }
}
