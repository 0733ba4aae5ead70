import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

/// Runs clusters with members of etch and etcd.
@Suite(.needsEtcd35, .timeLimit(.minutes(5))) struct MixedClusterTests {
  /// A member with its own address, run by etch or a release of etcd.
  private struct Site {
    var name: String
    var address: String
    var folder: TemporaryFolder
    var program: RealEtcd.Release
    let ports = (client: FreePort.pick(), peer: FreePort.pick())

    init(_ name: String, _ address: String, _ program: RealEtcd.Release) {
      (self.name, self.address, self.program) = (name, address, program)
      folder = TemporaryFolder("etch-mixed")
    }

    var client: String { "http://\(address):\(ports.client)" }
    var peer: String { "http://\(address):\(ports.peer)" }

    func start(_ variables: [String: String] = [:], _ flags: [String] = []) async throws -> ServedProcess {
      try await ServedProcess.start(
        (variables["ETCD_NAME"] == nil ? ["--name", name] : []) + [
          "--data-dir", folder.path, "--listen-client-urls", client, "--advertise-client-urls", client,
          "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
        ] + (variables["ETCD_INITIAL_CLUSTER"] == nil ? ["--initial-cluster", "\(name)=\(peer)"] : []) + flags,
        environment: variables, program: RealEtcd.program("etcd", program)!, isServe: false)
    }

    func etch(_ arguments: String...) async throws -> Program.Output {
      try await TestSupport.etch(["--endpoints", client] + arguments)
    }
  }

  /// The programs of the first member and of the joining one. A cluster of version 3.5 accepts no member of 3.4.
  private static let pairs: [(RealEtcd.Release, RealEtcd.Release)] =
    [(.etch, RealEtcd.newest)] + RealEtcd.releases.map { ($0, .etch) }

  @Test("A member of the other program joins, leads, and catches up with a snapshot", arguments: pairs)
  func joining(first: RealEtcd.Release, second: RealEtcd.Release) async throws {
    // With short logs, a member needs a snapshot after missing 6,000 revisions.
    let flags = ["--snapshot-count", "100"]
    let (one, two) = (
      Site("one", loopbackAddress(ofMember: 0), first), Site("two", loopbackAddress(ofMember: 1), second)
    )
    let oneProcess = try await one.start([:], flags)
    #expect(try await one.etch("put", "a", "1").status == 0)
    let added = try await one.etch("member", "add", "two", two.peer)
    let variables = GrowingCluster.variables(in: added.text)
    var twoProcess = try await two.start(variables, flags)
    #expect(try await two.etch("get", "a", "--print-value-only").text == "1\n")
    #expect(try await two.etch("put", "b", "2").status == 0)
    // This request is forwarded to the leader.
    #expect(try await two.etch("lease", "timetolive", "1234").text == "lease 0000000000001234 already expired\n")
    try await expectEqualData(at: [one, two].map(\.client))

    // With a third member, the second can be down.
    let three = Site("three", loopbackAddress(ofMember: 2), first)
    var addition = try await one.etch("member", "add", "three", three.peer)
    try await eventually(orElse: "cannot add the third member: \(addition)") {
      if addition.status != 0 { addition = try await one.etch("member", "add", "three", three.peer) }
      return addition.status == 0
    }
    let threeProcess = try await three.start(GrowingCluster.variables(in: addition.text), flags)
    _ = await twoProcess.end(by: SIGKILL)
    let written = try await one.etch("bench", "put", "--total", "6000", "--clients", "100")
    #expect(written.status == 0, "\(written)")
    twoProcess = try await two.start(variables, flags)
    try await expectEqualData(at: [one, two, three].map(\.client))

    let list = try await one.etch("member", "list")
    let id = try #require(list.text.split(separator: "\n").first { $0.contains("two") }?.prefix { $0 != "," })
    let moved = try await etch(
      "--endpoints", [one, two, three].map(\.client).joined(separator: ","), "move-leader", String(id))
    #expect(moved.status == 0, "\(moved)")
    #expect(try await one.etch("put", "c", "3").status == 0)
    try await expectEqualData(at: [one, two, three].map(\.client))
    for process in [oneProcess, twoProcess, threeProcess] { _ = await process.end(by: SIGKILL) }
  }

  @Test(
    "A token of either program is valid at the other, until the password changes",
    arguments: Set(RealEtcd.releases + [RealEtcd.newest]))
  func tokens(release: RealEtcd.Release) async throws {
    let pair = try await MixedPair(with: release)
    let root = pair.etcd.root
    _ = try await root.userAdd(.with { ($0.name, $0.password) = ("root", "root") })
    _ = try await root.userGrantRole(.with { ($0.user, $0.role) = ("root", "root") })
    _ = try await root.authEnable(.init())
    func expect(_ verdict: MemberView.Verdict) async throws {
      for member in [pair.etch, pair.etcd] {
        // Afterwards, the member has applied all that was acknowledged.
        _ = try await member.root.userList(.init())
        #expect(try await member.client(of: "root").verdict(onReading: "a") == verdict, "at \(member.server.release)")
      }
    }
    for issuer in [pair.etch, pair.etcd] {
      try await pair.logIn("root", at: issuer)
      try await expect(.permitted)
      _ = try await root.userChangePassword(.with { ($0.name, $0.password) = ("root", "root") })
      try await expect(.invalid)
    }
    await pair.close()
  }
}
