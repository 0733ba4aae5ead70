import Foundation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(3))) struct EndInteropTests {
  @Test("Called etcd, the server ends by the signal itself, like etcd", .needsEtcd35)
  func endsAsEtcd() async throws {
    for release in [RealEtcd.Release.v35, .etch] {
      let folder = TemporaryFolder("etch-serve")
      let urls = (0..<2).map { _ in "http://127.0.0.1:\(FreePort.pick())" }
      let server = try await ServedProcess.start(
        [
          "--data-dir", folder.file("d"), "--listen-client-urls", urls[0], "--advertise-client-urls", urls[0],
          "--listen-peer-urls", urls[1], "--initial-advertise-peer-urls", urls[1], "--initial-cluster",
          "default=\(urls[1])",
        ], program: RealEtcd.program("etcd", release)!, isServe: false)
      #expect(await server.end(by: SIGTERM) == 128 + SIGTERM, "\(release)")
    }
  }

  private static let script = """
    unshare --pid --fork --kill-child "$@" 2>"$LOG" & parent=$!
    until grep -q "$READY" "$LOG"; do kill -0 $parent || exit 99; sleep 0.02; done
    read -r child </proc/$parent/task/$parent/children
    kill -s "$SIGNAL" "$child"
    wait $parent
    """

  private static let canUnshare =
    (try? Program.runBlocking("unshare", ["--pid", "--fork", "--kill-child", "true"]))?.status == 0

  @Test(
    "As the first process of a container, the server exits with status 0 after a signal, like etcd", .needsEtcd35,
    .needs(canUnshare, orElse: "this user may not make a namespace of processes"), arguments: ["TERM", "INT"])
  func endsAsFirstProcess(signal: String) async throws {
    for release in [RealEtcd.Release.v35, .etch] {
      let folder = TemporaryFolder("etch-serve")
      let urls = (0..<2).map { _ in "http://127.0.0.1:\(FreePort.pick())" }
      // etcd serves clients before it handles signals, and until then ignores the SIGINT of a job in the background.
      let ready = release == .etch ? "ready to serve client requests" : "notifying init daemon"
      let variables = ["LOG": folder.file("log"), "SIGNAL": signal, "READY": ready]
      let output = try await Program.run(
        "sh",
        [
          "-c", Self.script, "sh", RealEtcd.program("etcd", release)!, "--data-dir", folder.file("d"),
          "--listen-client-urls", urls[0], "--advertise-client-urls", urls[0], "--listen-peer-urls", urls[1],
        ], environment: variables)
      #expect(output.status == 0, "\(release): \(output)")
    }
  }
}
