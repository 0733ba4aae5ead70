import Foundation
import TestSupport
import Testing

/// Compares watches in a session and as one-shot commands with etcdctl's.
@Suite(.timeLimit(.minutes(5))) struct WatchInteropTests {
  private static let puts = """
    put w/a 1
    put w/b 2
    put w/a 3
    del w/b
    put other 1
    put w/c $'\\x00\\xff'
    """

  @Test(
    "Past events have etcdctl's format", .needsEtcd35, arguments: ["simple", "fields", "json", "protobuf"],
    RealEtcd.since35)
  func history(format: String, release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    let written = try await etcd.etch(input: Self.puts)
    #expect(written.status == 0, "\(written)")

    let watch = "watch --prefix w/ --rev 2 --prev-kv -w \(format)"
    let ours = try await etcd.etch(input: "\(watch) &")
    #expect(ours.errorText.contains("[1] watching w/ from revision 2"))
    let theirs = try await etcdctl(etcd, watch, count: ours.stdout.count)
    #expect(ours.text == theirs.text)
    #expect(ours.stdout == theirs.stdout)
    #expect(!ours.stdout.isEmpty)
  }

  @Test("With --hex, a watch of a range prints the same as etcdctl", .needsEtcd35, arguments: RealEtcd.since35)
  func range(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    _ = try await etcd.etch(input: Self.puts)
    let watch = "watch w/b w/d --rev 2 --hex"
    let ours = try await etcd.etch(input: "\(watch) &")
    let theirs = try await etcdctl(etcd, watch, count: ours.stdout.count)
    #expect(ours.text == theirs.text)
    #expect(ours.text.hasPrefix("PUT\n\\x77\\x2f\\x62\n"))
  }

  @Test(
    "A watch from a compacted revision ends with the reason and exit status of etcdctl", .needsEtcd35,
    arguments: RealEtcd.since35)
  func compacted(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    _ = try await etcd.etch(input: Self.puts + "\ncompaction 4\n")
    for format in ["simple", "fields", "json", "protobuf"] {
      let words = ["watch", "w/a", "--rev", "2", "-w", format]
      let theirs = try await etcd.etcdctl(words)
      let ours = try await etch(["--endpoints", etcd.clientURL] + words)
      #expect(ours.stdout == release.withKeptForms(theirs.stdout), "\(ours)")
      #expect(ours.status == theirs.status)
      #expect(ours.errorText.contains("watch was canceled (etcdserver: mvcc: required revision has been compacted)"))
      #expect(ours.errorText.contains("remedy: add `--rev 4` to watch"), "\(ours.errorText)")
    }
  }

  @Test("A program is run for each event, which is in its environment", .needsEtcd35, arguments: RealEtcd.since35)
  func program(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    _ = try await etcd.etch(input: Self.puts)
    let output = try await etcd.etch(
      input: """
        watch w/b --rev 2 -- sh -c 'echo "$ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY=$ETCD_WATCH_VALUE at $ETCD_WATCH_REVISION"' &
        """)
    #expect(output.text == "PUT\nw/b\n2\nDELETE\nw/b\n\n\"PUT\" \"w/b\"=\"2\" at 7\n\"DELETE\" \"w/b\"=\"\" at 7\n")
  }

  /// The first bytes that etcdctl prints. Its watch never ends by itself.
  private func etcdctl(_ etcd: RealEtcd, _ command: String, count: Int) async throws -> Program.Output {
    let program = try #require(RealEtcd.program("etcdctl", etcd.release))
    let script = """
      coproc WATCH { exec "$0" --endpoints "$1" \(command); }
      head -c \(count) <&"${WATCH[0]}"
      kill "$WATCH_PID"
      """
    return try await Program.run(
      "bash", ["-c", script, program, etcd.clientURL])
  }
}
