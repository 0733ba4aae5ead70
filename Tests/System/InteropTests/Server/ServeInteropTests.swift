import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(3))) struct ServeInteropTests {
  @Test("With TLS, only clients with a trusted certificate are served", .needsEtcd35)
  func servesTLS() async throws {
    let certificates = TestCertificates.shared
    let etch = try await RealEtcd.start(
      .etch, .init(server: certificates.server, clientAuthority: certificates.authority))
    #expect(try await etch.etcdctl("put", "a", "1", client: certificates.client).text == "OK\n")
    #expect(
      try await etch.etcdctl("get", "a", client: certificates.strangeClient, environment: .defaultTimeouts).status == 1)
    #expect(try await etch.etcdctl("get", "a", environment: .defaultTimeouts).status == 1)
    #expect(try JSONLog.messages(etch.log).contains("serving client traffic securely"))
    #expect(try JSONLog.messages(etch.log).contains("rejected connection on client endpoint"))
  }

  @Test("Members of etcd and etch form a cluster with generated certificates, and use them again", .needsEtcd35)
  func autoTLS() async throws {
    let folder = TemporaryFolder("etch-serve")
    let members = ["a", "b", "c"].map { name in
      (name, client: "https://127.0.0.1:\(FreePort.pick())", peer: "https://127.0.0.1:\(FreePort.pick())")
    }
    let etcd = RealEtcd.program("etcd", .v35)!
    @Sendable func start(_ number: Int) async throws -> ServedProcess {
      let (name, client, peer) = members[number]
      return try await ServedProcess.start(
        [
          "--name", name, "--data-dir", folder.file(name), "--listen-client-urls", client, "--advertise-client-urls",
          client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster",
          members.map { "\($0.0)=\($0.peer)" }.joined(separator: ","), "--auto-tls", "--peer-auto-tls",
        ], program: number == 0 ? etcd : Program.etch, isServe: number != 0)
    }
    let servers = try await concurrently([0, 1, 2]) { try await start($0) }
    let skipping = ["--insecure-skip-tls-verify", "--endpoints"]
    for (name, client, _) in members {
      let output = try await Program.run(Program.etch, skipping + [client, "put", name, "1"])
      #expect(output.text == "OK\n", "\(name): \(output)")
    }
    let etcdctl = RealEtcd.program("etcdctl", .v35)!
    let certificate = folder.file("b/fixtures/client/cert.pem")
    for program in [etcdctl, Program.etch] {
      let output = try await Program.run(
        program, ["--cacert", certificate, "--endpoints", members[1].client, "get", "a"])
      #expect(output.text == "a\n1\n", "\(program): \(output)")
    }

    for kind in ["client", "peer"] {
      let attributes = try FileManager.default.attributesOfItem(atPath: folder.file("b/fixtures/\(kind)/key.pem"))
      #expect(attributes[.posixPermissions] as? Int == 0o600)
    }
    let before = try String(contentsOfFile: certificate, encoding: .utf8)
    #expect(await servers[1].end(by: SIGTERM) == 0)
    let again = try await start(1)
    #expect(try String(contentsOfFile: certificate, encoding: .utf8) == before)
    for server in [servers[0], again, servers[2]] { _ = await server.end(by: SIGTERM) }
  }

  @Test(
    "--listen-metrics-urls serves health checks, but no keys",
    .needsProgram("curl"))
  func metricsPort() async throws {
    let folder = TemporaryFolder("etch-serve")
    let urls = (0..<2).map { _ in "http://127.0.0.1:\(FreePort.pick())" }
    let server = try await ServedProcess.start([
      "--data-dir", folder.file("d"), "--listen-client-urls", urls[0], "--advertise-client-urls", urls[0],
      "--listen-metrics-urls", urls[1],
    ])
    #expect(try await Program.run("curl", ["-s", "\(urls[1])/health"]).text == #"{"health":"true","reason":""}"#)
    #expect(try await Program.run(Program.etch, ["--endpoints", urls[1], "get", "a"]).status == 1)
    #expect(await server.end(by: SIGTERM) == 0)
  }

  @Test("Invalid command lines have the errors and exit statuses of etcd", .needsEtcd35)
  func badCommandLines() async throws {
    let folder = TemporaryFolder("etch-serve")
    for arguments in [
      ["--nope"], ["--heartbeat-interval", "abc"], ["--heartbeat-interval"], ["--pre-vote=maybe"], ["extra"],
      ["-name=y", "extra"], ["--listen-client-urls", "http://127.0.0.1:1"], ["--listen-client-urls", "127.0.0.1:1"],
      ["--listen-client-urls", "http://example.com:1", "--advertise-client-urls", "http://127.0.0.1:1"],
      ["--initial-cluster-state", "foo"], ["--heartbeat-interval", "500"], ["--election-timeout", "60000"],
      ["--auto-compaction-mode", "foo"], ["--auto-compaction-retention", "1x"], ["--logger", "foo"],
      ["--initial-cluster", "other=http://localhost:2380"], ["--quota-backend-bytes", "x"],
      ["--experimental-corrupt-check-time", "5"], ["--proxy", "foo"], ["--initial-cluster-state", "existing"],
      ["--discovery", "http://a:1", "--initial-cluster", "default=http://localhost:2380"],
      ["--listen-client-urls", "https://127.0.0.1:1", "--advertise-client-urls", "https://127.0.0.1:1"],
      ["--v2-deprecation=write-only", "--enable-v2"],
    ] {
      var outputs: [(status: Int32, complaint: String)] = []
      for release in [RealEtcd.Release.v35, .etch] {
        let output = try await Program.run(
          RealEtcd.program("etcd", release)!,
          ["--data-dir", folder.file("\(release)"), "--listen-peer-urls", "http://127.0.0.1:\(FreePort.pick())"]
            + arguments)
        outputs.append((output.status, try complaint(output)))
      }
      #expect(outputs[0].status == outputs[1].status, "\(arguments): \(outputs)")
      #expect(outputs[0].complaint == outputs[1].complaint, "\(arguments)")
    }
  }

  /// The error in the last log line, or the first line of other output.
  private func complaint(_ output: Program.Output) throws -> String {
    let text = output.errorText
    guard text.hasPrefix("{") else { return String(text.prefix { $0 != "\n" }) }
    let line = try #require(text.split(separator: "\n").last { $0.hasPrefix("{") })
    let object = try #require(try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
    return object["error"] as? String ?? ""
  }

  @Test("--version prints the lines of etcd, and etch's own version", .needsEtcd35)
  func version() async throws {
    func lines(_ release: RealEtcd.Release) async throws -> [[String]] {
      let output = try await Program.run(RealEtcd.program("etcd", release)!, ["--version"])
      #expect(output.status == 0)
      return output.text.split(separator: "\n").map { $0.split(separator: ":", maxSplits: 1).map(String.init) }
    }
    let real = try await lines(.v35)
    let own = try await lines(.etch)
    #expect(Array(own.map(\.[0]).prefix(4)) == real.map(\.[0]))
    #expect(own[0][1] == " \(EtcdRelease.version)")
    #expect(own[4][0] == "etch Version")
  }

  @Test("--help lists every flag of etcd's help", .needsEtcd34, .needsEtcd35)
  func help() async throws {
    let own = try await Program.run(RealEtcd.program("etcd", .etch)!, ["--help"])
    #expect(own.status == 0)
    #expect(own.errorText.isEmpty)
    func flags(_ text: String) -> Set<Substring> { Set(text.matches(of: #/--[a-z0-9-]+/#).map(\.output)) }
    for release in RealEtcd.releases {
      let real = try await Program.run(RealEtcd.program("etcd", release)!, ["--help"])
      // The help of 3.7 mentions --user, which only etcdctl has.
      #expect(flags(real.text).subtracting(flags(own.text)).isSubset(of: ["--user"]), "\(release)")
    }
  }
}
