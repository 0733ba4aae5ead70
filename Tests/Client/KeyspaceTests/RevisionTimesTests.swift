import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellFlags
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport
@testable import StoredValues

@Suite("Times of revisions", .timeLimit(.minutes(1)))
struct RevisionTimesTests {
  private static let start = ClockTime.now - 10_000
  private static func after(_ seconds: Int) -> ClockTime { start - -seconds }

  /// Revision 7 at first, 9 after two seconds, and 40 after half an hour without an answer.
  private static let times: RevisionTimes = {
    var times = RevisionTimes()
    for (second, revision) in [(0, 7), (1, 7), (2, 9), (3, 8), (3, 9), (1800, 40), (1801, 41)] {
      times.record(Int64(revision), at: after(second))
    }
    return times
  }()

  @Test(
    "The newest revision at a time is known, with a doubt if nothing was heard then",
    arguments: [(-1, nil, nil), (0, 7, nil), (1, 7, nil), (2, 9, nil), (8, 9, nil), (60, 9, 3), (9000, 41, 1801)]
      as [(Int, Int64?, Int?)])
  func revision(second: Int, revision: Int64?, lastSeen: Int?) {
    let found = Self.times.revision(at: Self.after(second))
    #expect(found?.revision == revision)
    #expect(found?.lastSeen == lastSeen.map(Self.after))
  }

  @Test("A revision has a time if the prompt was open, and two if the cluster was silent")
  func text() {
    #expect(Self.times.text(of: 7) == nil && Self.times.text(of: 3) == nil && Self.times.text(of: 42) == nil)
    #expect(Self.times.text(of: 8) == "about \(Self.after(2))")
    #expect(Self.times.text(of: 20) == "between \(Self.after(3)) and \(Self.after(1800))")
    #expect(Self.times.text(of: 41) == "about \(Self.after(1801))")
    let ages = [0, 59, 90, 7300, 200_000].map { Self.times.age(of: 8, at: Self.after(2 + $0)) }
    #expect(ages == ["0s", "59s", "1m", "2h", "2d"] && Self.times.age(of: 20) == nil)
  }

  @Test("Clock times are the last ones that have passed")
  func clock() throws {
    let noon = ClockTime.last(hour: 12, minute: 0, second: 0)
    #expect(ClockTime.last(hour: 12, minute: 0, second: 0, before: noon) == noon)
    #expect(noon - ClockTime.last(hour: 11, minute: 59, second: 30, before: noon) == 30)
    let yesterday = noon - ClockTime.last(hour: 12, minute: 0, second: 1, before: noon)
    // Unless a clock was changed that day.
    #expect((82_000..<90_100).contains(yesterday))
  }

  @Test("Times are typed as 5m, 1h30m, 10:00 and 10:00:30, and only at a prompt")
  func typed() {
    for text in ["5m", "1h30m", "90s", "10:00", "9:05", "10:00:30"] {
      guard case .time = TypedRevision(text.utf8, withTimes: true) else {
        Issue.record("\(text) is no time")
        continue
      }
      #expect(TypedRevision(text.utf8) == nil)
    }
    for text in ["5", "m", "-5m", "24:00", "10:60", "10:", ":", "5x", "0s", "10:0:0:0"] {
      if case .time = TypedRevision(text.utf8, withTimes: true) { Issue.record("\(text) is a time") }
    }
  }

  @Test("In the etcd of a Kubernetes cluster, leases tell the times from before the session")
  func kubernetes() async throws {
    let etcd = try EtcdNode.boot()
    let start = ClockTime.now - 1000
    // Each second has a renewal and another write: revisions 2 and 3, 4 and 5 …
    for second in 0..<900 {
      let time = Date(timeIntervalSince1970: Double((start - -second).seconds)).formatted(.iso8601)
      let lease = #"{"kind":"Lease","spec":{"renewTime":"\#(time.dropLast()).123456Z"}}"#
      _ = try await etcd.put(PutRequest("/registry/leases/kube-system/scheduler", lease))
      _ = try await etcd.put(PutRequest("/registry/pods/a", "\(second)"))
    }
    _ = try await etcd.compact(.with { $0.revision = 100 })
    let clock = try #require(await KubernetesClock(of: etcd))
    // Revision 501 may have come after that time.
    #expect(await clock.renewal(before: start - -249)?.revision == 500)
    #expect(await clock.renewal(before: start - -5000)?.revision == 1800)
    #expect(await clock.renewal(before: start - -10) == nil)
    #expect(await KubernetesClock(of: try EtcdNode.boot()) == nil)

    let captured = CapturedSession(etcd, mode: .prompt, isTerminal: true, input: SameAnswerPerson(answer: ""))
    captured.session.change { $0.isPaging = false }
    try await captured.session.run(Statement(words: ["log", "/registry/pods/a"].map { Word($0) }))
    await captured.session.end()
    // The state at the compaction is not a write.
    let lines = captured.sink.output.split(separator: "\n").filter { $0.contains(" PUT") }
    #expect(lines.count == 851 && lines.count { $0.contains("about ") } == 850)
    #expect(lines.last?.contains("between \(start - -899) and ") == true)
  }

  @Test("at, diff and revert take a time at the prompt, and print the revision that it stands for")
  func commands() async throws {
    let captured = CapturedSession(try EtcdNode.boot(), mode: .prompt, input: SameAnswerPerson(answer: ""))
    func run(_ line: String) async throws -> String {
      let (output, errors) = try await captured.run(line)
      return output + errors
    }
    _ = try await run("put /a/1 old\nput /a/1 new")
    let error = await #expect(throws: ShellError.self) { try await run("at 5m") }
    #expect(error?.cause == "etcd does not store timestamps, and etch has not recorded the time of any revision yet")
    captured.session.recordRevision(2, at: .now - 400)
    captured.session.recordRevision(2, at: .now - 290)
    captured.session.recordRevision(3, at: .now - 280)
    #expect(try await run("at 5m").wholeMatch(of: /using revision 2, which was current at about [-0-9 :]+\n/) != nil)
    #expect(try await run("get /a/1 --print-value-only\nat now") == "old\n")
    #expect(try await run("diff --prefix /a/ 5m").hasPrefix("--- /a/1@2\n+++ /a/1@3\n-old\n+new\n"))
    #expect(try await run("revert /a/1@5m").hasPrefix("1 key reverted to revision 2\n"))
    // In a script, 5m is a key.
    let folder = TemporaryFolder()
    let script = try folder.write("diff /a/1 5m\n", to: "script")
    #expect(try await run("put 5m other\nsource \(script)") == "OK\n--- /a/1@5\n+++ 5m@5\n-old\n+other\n")
    await captured.session.end()
  }
}
