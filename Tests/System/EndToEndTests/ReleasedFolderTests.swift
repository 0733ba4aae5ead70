import Foundation
import TestSupport
import Testing

/// Opens data folders that `Released/write` made with earlier releases. An upgrade must not lose their data.
@Suite(.timeLimit(.minutes(3))) struct ReleasedFolderTests {
  private static let archives = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Released")
  /// One release for each format of the data, oldest first.
  private static let releases = ["bf5c233", "fdcdd95", "24d7deca", "0.10.0"]

  private static let questions = """
    get --prefix / -w ndjson
    get --prefix / --rev 4 --keys-only
    get /app/port --rev 3 --print-value-only
    user get ann
    role get reader
    """

  private static func answers(lease: String, late: Bool = false) -> String {
    let lateKey = """
      {"key":"/app/late","value":"1","create_revision":11,"mod_revision":11,"version":1}

      """
    return """
      {"key":"/app/host","value":"a b","create_revision":4,"mod_revision":4,"version":1}
      \(late ? lateKey : "")\
      {"key":"/app/port","value":"7070","create_revision":2,"mod_revision":10,"version":3}
      {"key":"/app/session","value":"joe","create_revision":7,"mod_revision":7,"version":1,"lease":"\(lease)"}
      {"key":"/app/won","value":"1","create_revision":8,"mod_revision":8,"version":1}
      {"key":"/v2/key","value":"value","create_revision":9,"mod_revision":9,"version":1}
      /app/host

      /app/port

      9090
      User: ann
      Roles: reader
      Role reader
      KV Read:
      \t[/app/, /app0) (prefix /app/)
      KV Write:

      """
  }

  private func unpack(_ name: String, of release: String, in folder: TemporaryFolder) async throws -> String {
    let archive = Self.archives.appending(path: "\(release)/\(name).tar.gz").path
    let output = try await Program.run("tar", ["-xzf", archive, "-C", folder.path])
    #expect(output.status == 0, "\(output)")
    return folder.file(name)
  }

  /// Opens the folder twice: the second time, it was already written by the new program.
  private func check(late: Bool = false, _ ask: (_ script: String) async throws -> Program.Output) async throws {
    for _ in 1...2 {
      let lease = try await ask("lease list").text.split(separator: "\n").last.map(String.init) ?? "none"
      let output = try await ask(Self.questions)
      #expect(output.text == Self.answers(lease: lease, late: late), "\(output)")
      #expect(try await ask("put /new 1\ndel /new").status == 0)
    }
  }

  @Test("Opens the folder of an embedded node", arguments: TestTier.sample(releases, every: releases.count - 1))
  func embeddedNode(release: String) async throws {
    let folder = TemporaryFolder()
    let data = try await unpack("single", of: release, in: folder)
    try await check { try await etch("--data-dir", data, input: $0) }
  }

  @Test("Opens the folder of an embedded cluster", arguments: TestTier.sample(releases, every: releases.count - 1))
  func embeddedCluster(release: String) async throws {
    let folder = TemporaryFolder()
    let data = try await unpack("cluster", of: release, in: folder)
    try await check { try await etch("--nodes", "3", "--data-dir", data, input: $0) }
  }

  @Test("Starts a member that the newest format has added by name")
  func addedMember() async throws {
    let folder = TemporaryFolder()
    let data = try await unpack("grown", of: "0.10.0", in: folder)
    let output = try await etch("--data-dir", data, input: "member list\nlab start node-d")
    #expect(output.status == 0 && output.text.contains("node-d started"), "\(output)")
  }

  @Test("Imports an export of the newest format")
  func export() async throws {
    let path = Self.archives.appending(path: "0.10.0/export.ndjson").path
    let output = try await etch("--nodes", "1", "-c", "import '\(path)'", "-c", "get --prefix / -w ndjson")
    func keys(in text: String) -> [String] {
      text.matches(of: /"key":"(.*?)","value":"(.*?)".*?("lease"|\n)/).map { "\($0.1)=\($0.2) \($0.3 != "\n")" }
    }
    #expect(keys(in: output.text) == keys(in: Self.answers(lease: "1")) && output.status == 0, "\(output)")
  }

  @Test(
    "Serves the folder of a server with users and a checkpoint",
    arguments: TestTier.sample(releases, every: releases.count - 1))
  func server(release: String) async throws {
    let folder = TemporaryFolder()
    let data = try await unpack("served", of: release, in: folder)
    try await check(late: true) { script in
      let url = "http://127.0.0.1:\(FreePort.pick())"
      let server = try await ServedProcess.start([
        "--data-dir", data, "--listen-client-urls", url, "--advertise-client-urls", url,
      ])
      let stranger = try await etch("--endpoints", url, "get", "/app/port")
      #expect(stranger.status != 0 && stranger.text == "", "\(stranger)")
      let output = try await etch("--endpoints", url, "--user", "root:secret", input: script)
      #expect(await server.end(by: SIGTERM) == 0)
      return output
    }
  }
}
