import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import Keyspace
@testable import ShellCore

/// Compares the output of the same sessions between nodes, and between etch and etcdctl.
@Suite(.timeLimit(.minutes(5))) struct TranscriptTests {
  static let withEtcdctl = Transcript.all(in: "etcdctl")
  static let ours = Transcript.all(in: "ours")
  /// Transcripts for any node. Output about members differs between releases, and the embedded node cannot add any, so
  /// those are only compared with etcdctl on one release.
  static let everywhere = (withEtcdctl + ours).filter { !["cluster.etch", "members.etch"].contains($0.name) }
  /// etcd 3.4 has no `auth status`.
  static let since34 = everywhere.filter { $0.name != "auth.etch" }

  /// Commands that a transcript cannot contain, because they end the session, undo its writes, connect to other nodes, wait
  /// for Ctrl-C, need a screen, work on files instead of nodes, print nothing or times and sizes, or are younger than etcd 3.4. They have
  /// their own tests; of the two checks, which take a minute, only the parts are tested.
  static let elsewhere: Set = [
    "exit", "undo", "connect", "login", "source", "history", "fg", "elect", "make-mirror", "top", "browse", "every",
    "time", "status", "health", "raft",
    "version", "snapshot restore", "backup", "check perf", "check datascale", "bench put", "bench get", "bench txn",
    "bench watch", "hashkv", "migrate", "check v2store", "completion", "options", "downgrade validate",
    "downgrade enable", "downgrade cancel", "assert", "member replace", "member restart", "monitor",
    "test", "[", "true", "false",
    "each",  // It never begins a line, but session.etch has it after a pipe.
  ]

  @Test("Every command outside the lab is in a transcript, or listed as an exception")
  func whole() {
    let lines = (Self.withEtcdctl + Self.ours).flatMap(\.steps).map(\.command)
    for command in CommandTable.standard.commands where command.place != .lab {
      let names = [command.name] + command.aliases
      let isThere = lines.contains { line in names.contains { line == $0 || line.hasPrefix("\($0) ") } }
      #expect(isThere != Self.elsewhere.contains(command.name), "\(command.name)")
    }
  }

  @Test(
    "The examples of commands that print times and sizes run on etcd", .needsEtcd35,
    arguments: ["top", "time", "status", "version", "bench put", "bench get", "bench txn", "bench watch"],
    RealEtcd.since35)
  func examples(name: String, release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.startTwin(release)
    let script = try #require(CommandTable.standard[name]).examples.joined(separator: "\n") + "\n"
    let output = try await etcd.etch(input: script)
    #expect(output.status == 0 && !(output.text + output.errorText).isEmpty, "\(output)")
  }

  @Test("A session can connect to other nodes and switch to another user", .needsEtcd35, arguments: RealEtcd.since35)
  func connects(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.startTwin(release)
    try await etcd.enableAuthentication(rootPassword: "secret")
    let script = "put a here\nconnect \(etcd.clientURL)\nlogin root:secret\nget a --missing-ok\nput a there\nget a\n"
    let output = try await etch(input: script)
    #expect(output.text == "OK\nOK\na\nthere\n", "\(output)")
  }

  @Test("elect and make-mirror run until Ctrl-C", .needsEtcd35, arguments: RealEtcd.since35)
  func untilInterrupted(release: RealEtcd.Release) async throws {
    let (etcd, mirror) = (try await RealEtcd.startTwin(release), try await RealEtcd.startTwin(release))
    func begin(_ words: String...) throws -> Conversation {
      try Conversation(
        Program.etch, ["--endpoints", etcd.clientURL] + words)
    }
    let election = try begin("elect", "seat", "me")
    _ = try election.answer { $0.suffix(4).elementsEqual("\nme\n".utf8) }
    #expect(try await etcd.etcdctl("get", "--prefix", "seat", "--print-value-only").text == "me\n")
    #expect(try election.end(by: SIGINT).status == 0)
    #expect(try await etcd.etcdctl("get", "--prefix", "seat").stdout.isEmpty)

    let copying = try begin("make-mirror", mirror.clientAddress)
    _ = try await etcd.etcdctl("put", "a", "1")
    try await eventually { try await mirror.etcdctl("get", "a", "--print-value-only").text == "1\n" }
    #expect(try copying.end(by: SIGINT).status == 0)
  }

  @Test(
    "A script prints the same on the embedded node and on etcd", .needsEtcd35, arguments: everywhere, RealEtcd.since35)
  func embeddedAndEtcd(transcript: Transcript, release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.startTwin(release)
    let remote = try await TranscriptRun.script(transcript, ["--endpoints", etcd.clientURL])
    let embedded = try await TranscriptRun.script(transcript, [])
    let report = differences(
      transcript, ("embedded", embedded), ("\(release)", remote), by: Sameness.normalized)
    #expect(report.isEmpty, "\(report)")
  }

  @Test("A script prints the same on etcd 3.4 and 3.5", .needsEtcd35, .needsEtcd34, arguments: since34)
  func release34And35(transcript: Transcript) async throws {
    let (new, old) = (try await RealEtcd.startTwin(.v35), try await RealEtcd.startTwin(.v34))
    let outcomes35 = try await TranscriptRun.script(transcript, ["--endpoints", new.clientURL])
    let outcomes34 = try await TranscriptRun.script(transcript, ["--endpoints", old.clientURL])
    let report = differences(
      transcript, ("etcd 3.4", outcomes34), ("etcd 3.5", outcomes35), by: Sameness.normalized)
    #expect(report.isEmpty, "\(report)")
  }

  @Test(
    "Each command has the output and exit status of etcdctl", .needsEtcd35, arguments: withEtcdctl, RealEtcd.since35)
  func oneShots(transcript: Transcript, release: RealEtcd.Release) async throws {
    let etcdctl = try #require(RealEtcd.program("etcdctl", release))
    let servers = (try await RealEtcd.startTwin(release), try await RealEtcd.startTwin(release))
    for server in [servers.0, servers.1] { try await server.awaitStorageVersion() }
    let expected = try await TranscriptRun.oneShots(transcript, [etcdctl, "--endpoints", servers.0.clientURL])
    // Under this name, etch behaves like etcdctl where the two differ, as for a missing key.
    let folder = TemporaryFolder()
    try FileManager.default.createSymbolicLink(
      atPath: folder.file("etcdctl"), withDestinationPath: Program.etch)
    let actual = try await TranscriptRun.oneShots(
      transcript, [folder.file("etcdctl"), "--endpoints", servers.1.clientURL])
    let report = differences(transcript, ("etch", actual), ("etcdctl", release.withKeptForms(expected))) { outcome in
      switch transcript.name {
      case "members.etch": Sameness.unordered(outcome)
      case "cluster.etch", "leases.etch", "auth.etch": Sameness.normalized(outcome)
      // etcdctl prints its help here and etch does not. The exit statuses are compared in any case.
      case "usage.etch": ""
      // Both servers have the same IDs, and no times or sizes are printed, so the bytes can be compared.
      default: outcome.stdout.map { String(UnicodeScalar($0)) }.joined()
      }
    }
    #expect(report.isEmpty, "\(report)")
  }

  @Test("A server out of space is reported as by etcdctl", .needsEtcd35, arguments: RealEtcd.since35)
  func alarms(release: RealEtcd.Release) async throws {
    let etcdctl = try #require(RealEtcd.program("etcdctl", release))
    let transcript = Transcript(
      name: "alarms",
      text: """
        alarm list
        alarm list -w json
        alarm list -w fields
        alarm list -w protobuf
        endpoint health
        endpoint health -w json
        endpoint health -w table
        endpoint status -w json
        """)
    let etcd = try await RealEtcd.startTwin(release, ["--quota-backend-bytes", "100000"])
    try await etcd.awaitStorageVersion()
    var filled = try await etcd.etch("put", "a", "1")
    var number = 0
    while filled.status == 0, number < 500 {
      number += 1
      filled = try await etcd.etch("put", "fill/\(number)", String(repeating: "x", count: 20_000))
    }
    #expect(filled.status == 1)
    #expect(filled.errorText.hasPrefix("Error: etcdserver: mvcc: database space exceeded\n"), "\(filled)")

    let ours = try await TranscriptRun.oneShots(transcript, [Program.etch, "--endpoints", etcd.clientURL])
    let theirs = try await TranscriptRun.oneShots(transcript, [etcdctl, "--endpoints", etcd.clientURL])
    #expect(ours[0].text.contains("alarm:NOSPACE"))
    #expect(ours[4].stderr.contains("is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE"))
    let report = differences(
      transcript, ("etch", ours), ("etcdctl", release.withKeptForms(theirs)), by: Sameness.unordered)
    #expect(report.isEmpty, "\(report)")

    #expect(try await etcd.etch("alarm", "disarm").text == ours[0].text)
    #expect(try await etcd.etch("alarm", "list").stdout.isEmpty)
  }

  @Test("put reads a value from standard input like etcdctl", .needsEtcd35, arguments: RealEtcd.since35)
  func standardInput(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.startTwin(release)
    let value = Array("two\nlines, and bytes: ".utf8) + [0, 0xff, 0x0a]
    for program in [Program.etch, try #require(RealEtcd.program("etcdctl", release))] {
      let put = try await Program.run(
        program, ["--endpoints", etcd.clientURL, "put", "k", "--prev-kv"],
        input: value)
      #expect(put.status == 0, "\(put)")
      let got = try await etcd.etcdctl("get", "k", "--print-value-only")
      #expect(got.stdout == value + [0x0a])
    }
  }

  @Test("Errors have the texts of etcdctl", .needsEtcd35, arguments: RealEtcd.since35)
  func errorTexts(release: RealEtcd.Release) async throws {
    let etcdctl = try #require(RealEtcd.program("etcdctl", release))
    let transcript = try #require(Self.withEtcdctl.first { $0.name == "errors.etch" })
    let servers = (try await RealEtcd.startTwin(release), try await RealEtcd.startTwin(release))
    let expected = try await TranscriptRun.oneShots(transcript, [etcdctl, "--endpoints", servers.0.clientURL])
    let actual = try await TranscriptRun.oneShots(
      transcript, [Program.etch, "--endpoints", servers.1.clientURL])
    let report = differences(transcript, ("etch", actual), ("etcdctl", release.withKeptForms(expected))) { outcome in
      // Compares the first line: etch explains below it, and etcdctl's client logs above it.
      outcome.stderr.split(separator: "\n").first { !$0.hasPrefix("{") }.map(String.init) ?? ""
    }
    #expect(report.isEmpty, "\(report)")
  }
}
