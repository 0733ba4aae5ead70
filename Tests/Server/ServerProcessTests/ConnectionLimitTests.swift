import Foundation
import TestSupport
import Testing

@Suite("A server with few file descriptors")
struct ConnectionLimitTests {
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
