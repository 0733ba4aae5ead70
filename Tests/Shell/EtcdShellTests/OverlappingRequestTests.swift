import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("Requests that don't depend on each other share a round trip", .timeLimit(.minutes(5)))
struct OverlappingRequestTests {
  @Test(arguments: ["mv -r /app /moved", "can ann read /app/1", "user get ann --detail"])
  func overlap(line: String) async throws {
    let node = try EtcdNode.boot()
    let setup = (1...5).map {
      "put /app/\($0) v --ttl 600\nrole add r\($0)\nrole grant-permission r\($0) read /app/\($0)\nuser grant-role ann r\($0)"
    }
    try await CapturedSession(node).run("user add ann --no-password\n" + setup.joined(separator: "\n"))
    // Each lookup waits for the others, so those that are sent one by one would never finish.
    let etcd = FarEtcd(node) { request, etcd in
      guard request is LeaseTimeToLiveRequest || request is AuthRoleGetRequest else { return }
      try await eventually { etcd.counts.mostUnderWay >= 5 }
    }
    let stage = try Stage(on: etcd)
    stage.session.change { $0.writes = .dryRun(isAtomic: false, runsKeptPrograms: false) }
    let outcome = await stage.run(line)
    #expect(outcome.status == 0 && etcd.counts.mostUnderWay >= 5, "\(outcome.errors)")
    await stage.session.end()
  }
}
