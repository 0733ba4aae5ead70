import DiskIO
import EtcdClient
import Foundation
import TestSupport
import Testing

@testable import Recovery
@testable import EtcdServerTests

@Suite(.timeLimit(.minutes(60))) struct BackupDamageInteropTests {
  private let helpers = BackupDamageTests()

  private func sourcesOfEtcd() async throws -> [BackupDamageTests.Source] {
    let real = try await RealEtcd.start(RealEtcd.newest, .init(arguments: ["--unsafe-no-fsync"]))
    let etcd = try RemoteEtcd(.init(endpoints: [real.clientURL]))
    var writer = BackupDamageTests.Writer()
    try await writer.write(460, to: etcd)
    let saved = try await helpers.snapshot(of: etcd)
    await etcd.close()
    real.stop()
    let folder = try helpers.files(of: real.dataDirectory, on: PosixDisk())
    return [
      writer.source("etcd's folder", "/d", folder), writer.source("etcd's snapshot", "/s", ["/s": saved]),
      writer.source("etcd's database", "/s", ["/s": folder["/d/member/snap/db"]!]),
    ]
  }

  @Test("Damaged files of etcd are salvaged, with all keys on sound pages", .needsEtcd35)
  func ofEtcd() async throws {
    for source in try await sourcesOfEtcd() { try await helpers.judge(source) }
  }
}
