import Foundation
import Testing

@testable import Diagnosis

@Suite("The members' log messages")
struct LogRuleTests {
  private let expired = "tls: failed to verify certificate: x509: certificate has expired or is not yet valid"

  private func scene(_ message: String, error: String? = nil, secondsAgo: [Double]) -> Scene {
    Scene().with { scene in
      // A long window keeps a stalled test from aging the warnings.
      scene.window = SamplingWindow(seconds: 1000, isBrief: true)
      scene.window?.loggedWarnings[Scene.id("b")] = secondsAgo.map {
        LoggedWarning(time: .now - $0, message: message, error: error, remoteAddress: "10.0.0.7:4000")
      }
    }
  }

  private func line(_ message: String, level: String = "warn", time: String = "2020-01-01T08:00:00.500+0800") -> String
  {
    #"{"level":"\#(level)","ts":"\#(time)","msg":"\#(message)","token":"secret"}"#
  }

  private func warning(in line: String) -> LoggedWarning? { LoggedWarning(LogEntry(line)) }

  @Test("A certificate with a name that isn't allowed leads to the flag")
  func nameNotAllowed() {
    let refusal = scene(
      "rejected connection on peer endpoint", error: "client certificate authentication failed", secondsAgo: [0])
    #expect(refusal.advice.contains("--peer-cert-allowed-cn"))
  }

  @Test("Failed handshakes are a warning while they recur, and otherwise a note")
  func rejections() throws {
    let ongoing = scene("rejected connection on client endpoint", error: expired, secondsAgo: [2000, 1500, 0])
    #expect(ongoing.findings == ["rejected-connections b"] && ongoing.diagnosis.severity == .warning)
    #expect(ongoing.diagnosis.text.contains("from 10.0.0.7: the client's certificate has expired"))
    for times in [[2000.0, 1700, 1500], [0]] {
      let other = scene("rejected connection", error: expired, secondsAgo: times)
      #expect(other.findings == ["rejected-connections b"] && other.diagnosis.severity == .note)
    }
  }

  @Test("Port checks are not reported", arguments: ["EOF", "tls: client didn't provide a certificate"])
  func portChecks(error: String) {
    #expect(scene("rejected connection", error: error, secondsAgo: [0, 0, 0]).findings.isEmpty)
  }

  @Test("Any other warning is quoted while it recurs")
  func unknownWarning() {
    let ongoing = scene("failed to purge", error: "a\u{1b}[2J", secondsAgo: [2, 1, 0])
    #expect(ongoing.findings == ["logged-warnings b"] && ongoing.diagnosis.severity == .note)
    #expect(ongoing.diagnosis.text.contains(#""failed to purge" at least 3 times"#))
    #expect(!ongoing.diagnosis.text.contains("\u{1b}"))
    #expect(scene("failed to apply request", secondsAgo: [2, 1, 0]).findings.isEmpty)
    #expect(scene("request cluster ID mismatch", secondsAgo: [2, 1, 0]).advice.contains("another cluster"))
    #expect(scene("failed to purge", secondsAgo: [1, 0]).findings.isEmpty)
    #expect(scene("failed to purge", secondsAgo: [2000, 1700, 1500]).findings.isEmpty)
  }

  @Test("Lines in JSON are read with their time zone")
  func json() {
    let expected = LoggedWarning(time: Date(timeIntervalSince1970: 1_577_836_800.5), message: "slow")
    #expect(warning(in: line("slow")) == expected)
    #expect(warning(in: line("slow", time: "2020-01-01T00:00:00.500000Z")) == expected)
    #expect(warning(in: line("slow", level: "info")) == nil)
    #expect(warning(in: String(line("slow").dropLast())) == nil)
  }

  @Test("Lines of etcd 3.4 are read without their secrets, also from the journal")
  func text() {
    let time = "2020-01-01 00:00:00.000000"
    #expect(warning(in: "\(time) W | auth: invalid auth token: secret")?.message == "invalid auth token")
    #expect(warning(in: "\(time) I | mvcc: finished compaction") == nil)
    let rejection = warning(
      in: #"\#(time) I | embed: rejected connection from "[::1]:4000" (error "\#(expired)", ServerName "")"#)
    #expect(rejection?.error == expired && rejection?.remoteAddress == "[::1]:4000")
    let record = #"{"__REALTIME_TIMESTAMP":"2000000","PRIORITY":"4","MESSAGE":"sync duration of 2s"}"#
    let expected = LoggedWarning(time: Date(timeIntervalSince1970: 2), message: "sync duration of")
    #expect(warning(in: record) == expected)
    #expect(warning(in: record.replacing("\"4\"", with: "\"6\"")) == nil)
  }

  @Test("A container's log is found by its ID, and only its recent lines count")
  func container() throws {
    let directory = FileManager.default.temporaryDirectory.appending(path: "etch-logs-\(UUID())")
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: false)
    defer { try? FileManager.default.removeItem(at: directory) }
    let id = String(repeating: "a1", count: 32)
    let lines = ["2019", "2021", "2999"].map {
      "2020-01-01T00:00:00Z stderr F " + line($0, time: "\($0)-01-01T00:00:00.0Z")
    }
    try Data(lines.joined(separator: "\n").utf8).write(
      to: directory.appending(path: "etcd-a_kube-system_etcd-\(id).log"))
    let groups = "0::/kubepods.slice/cri-containerd-\(id).scope\n"
    let source = LogSource.container(withControlGroups: groups, logsIn: directory.path)
    #expect(source?.warnings(since: Date(timeIntervalSince1970: 1_577_836_800), until: .now).map(\.message) == ["2021"])
    #expect(LogSource.container(withControlGroups: groups.replacing("a1", with: "b2"), logsIn: directory.path) == nil)
  }

  @Test("A program that reads the journal is stopped at the deadline", .timeLimit(.minutes(5)))
  func hangingProgram() {
    #expect(LogSource.output(of: ["echo", "a"], until: .now + .seconds(120)) == Array("a\n".utf8))
    // This returns only when the program has been reaped.
    #expect(LogSource.output(of: ["sleep", "600"], until: .now + .milliseconds(50)).isEmpty)
  }
}
