import EtcdAPI
import Testing

@testable import Diagnosis

@Suite("The members' flags and data files")
struct ProcessRuleTests {
  private func scene(flags: [String: String]) -> Scene {
    Scene().with { scene in
      for (name, line) in flags {
        let words = line.split(separator: " ").map(String.init)
        scene.processes[Scene.id(name)] = MemberProcess(flags: MemberFlags(commandLine: ["etcd"] + words))
      }
    }
  }

  private func scene(_ storage: MemberStorage, on names: String...) -> Scene {
    Scene().with { scene in
      for name in names { scene.processes[Scene.id(name)] = MemberProcess(storage: storage) }
    }
  }

  @Test("A leftover flag is a note for health, and a warning before a restart")
  func riskyFlag() {
    let leftover = scene(flags: ["a": "--force-new-cluster=false", "b": "--force-new-cluster --name b"])
    #expect(leftover.findings == ["risky-flag b"] && leftover.diagnosis.severity == .note)
    #expect(leftover.diagnosis.rollingWarnings.map(\.code) == [.riskyFlag])
  }

  @Test("Flags are compared by value, and only between members whose flags are known")
  func differingFlags() {
    #expect(scene(flags: ["a": "--max-txn-ops 500", "b": "-max-txn-ops=500"]).findings == [])
    #expect(scene(flags: ["a": "--max-txn-ops 128", "b": ""]).findings == [])
    let report = scene(flags: ["a": "--max-txn-ops 500", "b": ""]).diagnosis.text
    #expect(report.contains("--max-txn-ops is 500 on a and not given on b"))
  }

  @Test("Only open streams count toward the limit", arguments: [(13, []), (14, ["stream-limit b"])])
  func streamLimit(started: Int, findings: [String]) {
    var scene = scene(flags: ["b": "--max-concurrent-streams 4"])
    scene["b"].metrics = Scene.page("b", "grpc_server_started_total \(started)\ngrpc_server_handled_total 10\n")
    #expect(scene.findings == findings)
  }

  @Test("A member whose data was deleted may be replaced, but not restarted or defragmented")
  func deletedData() {
    let deleted = MemberStorage(deletedPaths: ["/data/member/snap/db"])
    let one = scene(deleted, on: "b")
    #expect(one.findings == ["data-deleted b"] && one.diagnosis.verdict == .degraded)
    #expect(one.commands.first?.hasPrefix("member replace b") == true)
    let member = Scene.member("b")
    let steps: [RollingStep] = [.restart(member), .defragment(member), .remove(member), .restart(Scene.member("c"))]
    #expect(steps.map { one.diagnosis.hazard(before: $0)?.response } == [.refuse, .refuse, nil, nil])
    let two = scene(deleted, on: "a", "b")
    #expect(two.commands == [] && two.advice.contains("export"))
  }

  @Test func inodes() {
    #expect(scene(MemberStorage(freeInodes: 1000), on: "b").findings == [])
    #expect(scene(MemberStorage(freeInodes: 3), on: "b").diagnosis.severity == .warning)
    let full = scene(MemberStorage(freeForDatabase: 200_000_000, freeInodes: 0), on: "b")
    #expect(full.findings == ["disk-space b"] && full.diagnosis.verdict == .degraded)
  }

  @Test func diskSpace() {
    var roomy = scene(MemberStorage(freeForDatabase: 200_000_000, freeForWAL: 200_000_000), on: "b")
    #expect(roomy.findings == [])
    roomy["b"].status?.dbSizeInUse = 300_000_000
    #expect(roomy.findings == ["disk-space b"] && roomy.diagnosis.severity == .note)
    let full = scene(MemberStorage(freeForDatabase: 200_000_000, freeForWAL: 1000), on: "b", "c")
    #expect(full.findings == ["disk-space b", "disk-space c"] && full.diagnosis.severity == .warning)
    #expect(full.diagnosis.text.ranges(of: "remedy:").count == 1)
  }
}
