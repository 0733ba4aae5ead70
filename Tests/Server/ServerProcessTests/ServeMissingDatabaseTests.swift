import Foundation
import TestSupport
import Testing

/// A directory with the name of the checkpoint's temporary file keeps the node from writing it.
@Suite("A node whose database file is deleted", .timeLimit(.minutes(5))) struct ServeMissingDatabaseTests {
  private let folder = TemporaryFolder()

  @Test(
    "A server writes the file again, or else keeps serving, says so, and fails at its stop", arguments: [true, false])
  func server(canWrite: Bool) async throws {
    let url = "http://127.0.0.1:\(FreePort.pick())"
    let flags = ["--data-dir", folder.file("d"), "--listen-client-urls", url, "--advertise-client-urls", url]
    #expect(try await etch("--data-dir", folder.file("d"), "put", "a", "kept").status == 0)
    let server = try await ServedProcess.start(flags)
    let database = folder.file("d/member/snap/db")
    let obstacle = canWrite ? "" : "until mkdir -p d/member/snap/db.tmp/full; do :; done; "
    #expect(try await folder.bash(obstacle + "rm d/member/snap/db").status == 0)
    try await eventually { server.log.contains(canWrite ? "writing it again" : "failed to save checkpoint") }
    #expect(try await etch("--endpoints", url, "get", "a").text == "a\nkept\n")
    let status = try await etch("--endpoints", url, "endpoint", "status").text
    #expect(status.contains("cannot write the checkpoint") != canWrite)
    #expect(await server.end(by: SIGTERM) == (canWrite ? 0 : 1))
    #expect(server.log.contains("stopped without its database file") != canWrite)
    #expect(FileManager.default.fileExists(atPath: database) == canWrite)
  }

  @Test("So does an embedded node, alone or in a cluster", arguments: ["", "node-1"], [true, false])
  func embedded(name: String, canWrite: Bool) async throws {
    let snapshots = "d/\(name)/member/snap"
    let obstacle = canWrite ? "" : "until mkdir -p \(snapshots)/db.tmp/full; do :; done; "
    let output = try await folder.bash(
      """
      etch \(name.isEmpty ? "" : "--nodes 3") --data-dir d -c 'put a kept' -c 'defrag --cluster'
      etch --data-dir d -c 'get a' -c '!\(obstacle)rm \(snapshots)/db'
      """)
    #expect((output.status == 0) == canWrite, "\(output)")
    #expect(output.errorText.contains("stopped without its database file") != canWrite, "\(output)")
    #expect(FileManager.default.fileExists(atPath: folder.file("\(snapshots)/db")) == canWrite)
  }
}
