import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore

/// Runs the commands that wait against real etcd during faults. The scripts in `WaitMatrix` have the method.
@Suite(.serialized, .timeLimit(.minutes(40)), .needsEtcd35, .needsProgram("python3"), .needsUserNamespaces)
struct WaitMatrixTests {
  private func run(_ script: String, _ arguments: [String]) async throws {
    // The scripts restore snapshots with --bump-revision, which etcd 3.5.1 lacks.
    try Peers.need(RealEtcd.newest == .newest, orElse: RealEtcd.Release.newest.missing)
    let path = Repository.file("Tests/System/InteropTests/WaitMatrix/\(script)")
    let common = ["--etch", Program.etch, "--etcd-dir", try #require(RealEtcd.folder(of: .newest))]
    let output = try await Program.run("python3", ["-B", path] + common + arguments, timeout: .seconds(2300))
    #expect(output.status == 0, "\(output)")
  }

  @Test("Each change arrives once and in order, or the user is told", .needsProgram("nginx"), .needsProgram("haproxy"))
  func faults() async throws {
    let waiting = CommandTable.standard.commands.filter { !$0.effects.isDisjoint(with: Session.waitingEffects) }
    try await run(
      "matrix.py",
      [
        "--seed", "\(TestSeed.make())", "--rounds", "\(TestTier.count(merge: 3, release: 5))", "--commands",
        waiting.map(\.name).joined(separator: ","),
      ])
  }

  @Test("Rolling restarts and elections cost no lock and no event, and are never taken for a restore")
  func upkeep() async throws {
    try await run(
      "upkeep.py", ["--seed", "\(TestSeed.make())", "--rounds", "\(TestTier.count(merge: 4, release: 6))"])
  }
}
