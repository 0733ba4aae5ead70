import Foundation
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(3))) struct HarmInteropTests {
  @Test("A folder keeps its owner when root works in it", .needsRoot)
  func owner() async throws {
    let folder = TemporaryFolder()
    let (single, cluster, restored) = (folder.file("single"), folder.file("cluster"), folder.file("restored"))
    for path in [single, cluster, restored] {
      try #require(mkdir(path, 0o700) == 0)
      try Peers.need(chown(path, 4711, 4712) == 0, orElse: "this system doesn't allow changing a file's owner")
    }
    func check() async throws {
      let others = try await Program.run(
        "find", [single, cluster, restored, "!", "-uid", "4711", "-o", "!", "-gid", "4712"])
      #expect(others.status == 0 && others.text == "")
    }
    for arguments in [
      ["--data-dir", single, "-c", "put a 1", "-c", "snapshot save \(folder.file("backup"))"],
      ["defrag", "--data-dir", single], ["--nodes", "3", "--data-dir", cluster, "-c", "put a 1"],
      ["snapshot", "restore", folder.file("backup"), "--data-dir", restored],
    ] {
      #expect(try await etch(arguments).status == 0)
      try await check()
    }
    let url = "https://127.0.0.1:\(FreePort.pick())"
    let server = try await ServedProcess.start([
      "--data-dir", restored, "--auto-tls", "--listen-client-urls", url, "--advertise-client-urls", url,
    ])
    #expect(await server.end(by: SIGTERM) == 0)
    try await check()
  }

  @Test("A history that is a device keeps its mode", .needsRoot)
  func deviceAsHistory() async throws { try await HistoryFileCheck.run(onFileCreatedBy: "mknod -m 666 null c 1 3") }
}
