import DiskIO
import EtcdClient
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(60))) struct BackupDamageInteropTests {
  private func sourcesOfEtcd() async throws -> [BackupDamage.Source] {
    let real = try await RealEtcd.start(RealEtcd.newest, .init(arguments: ["--unsafe-no-fsync"]))
    let etcd = try RemoteEtcd(.init(endpoints: [real.clientURL]))
    var writer = BackupDamage.Writer()
    try await writer.write(460, to: etcd)
    let saved = try await BackupDamage.snapshot(of: etcd)
    await etcd.close()
    real.stop()
    let folder = try BackupDamage.files(of: real.dataDirectory, on: PosixDisk())
    return [
      writer.source("etcd's folder", "/d", folder), writer.source("etcd's snapshot", "/s", ["/s": saved]),
      writer.source("etcd's database", "/s", ["/s": folder["/d/member/snap/db"]!]),
    ]
  }

  @Test("Damaged files of etcd are salvaged, with all keys on sound pages", .needsEtcd35)
  func ofEtcd() async throws {
    for source in try await sourcesOfEtcd() { try await BackupDamage.judge(source) }
  }
}
