import Foundation
import TestSupport
import Testing

@Suite("A server with few file descriptors")
struct ConnectionLimitTests {
  private static let script = URL(filePath: #filePath).appending(path: "../../../Faults/descriptors.py").standardized
    .path
  private static let starts = ProcessInfo.processInfo.environment["ETCH_DESCRIPTOR_STARTS"].flatMap { Int($0) } ?? 1

  private func crowd(_ target: String, _ flags: String...) async throws {
    let arguments = [Self.script, Program.etch, target, "\(FreePort.pick(count: 3))"] + flags
    let output = try await Program.run("python3", arguments, timeout: .seconds(300))
    #expect(output.status == 0, "\(output)")
  }

  @Test("Beside idle clients, the server writes through a checkpoint and a log rotation", .needsProgram("python3"))
  func idleClients() async throws {
    for _ in 0..<Self.starts { try await crowd("client", "--rotate") }
  }

  @Test(
    "Idle connections to any other listener leave the reserve free", .needsProgram("python3"),
    arguments: ["peer", "metrics", "embedded"])
  func otherListeners(target: String) async throws { try await crowd(target) }

  @Test("The soft limit of open files is raised to the hard limit", .timeLimit(.minutes(3)))
  func softLimit() async throws {
    let folder = TemporaryFolder()
    let port = FreePort.pick()
    let url = "http://127.0.0.1:\(port)"
    let flags = ["--data-dir", folder.file("d"), "--listen-client-urls", url, "--advertise-client-urls", url]
    let limited = #"ulimit -Sn 256; ulimit -Hn 900; exec "$0" "$@""#
    let server = try await ServedProcess.start(
      ["-c", limited, Program.etch, "serve"] + flags, program: "sh", isServe: false)
    let metrics = try await HTTPClient.request("GET", "/metrics", to: port).body.split(separator: "\n")
    let limit = metrics.first { $0.hasPrefix("process_max_fds") }
    #expect(limit == "process_max_fds 900")
    #expect(await server.end(by: SIGTERM) == 0)
  }
}
