import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("etch serve", .timeLimit(.minutes(3)))
struct ServeTests {
  private func serve(_ arguments: String..., environment: [String: String] = [:]) async throws -> Program.Output {
    try await Program.run(
      Program.etch, ["serve"] + arguments, environment: environment)
  }

  // MARK: Serving

  @Test("Serves etcdctl, and writes a log like etcd's")
  func serves() async throws {
    let etch = try await RealEtcd.start(.etch)
    let put = try await etch.etcdctl("put", "a", "1")
    #expect(put.text == "OK\n", "\(put)")
    #expect(try await etch.etcdctl("get", "a").text == "a\n1\n")
    etch.stop()
    let lines = try JSONLog.lines(etch.log)
    for line in lines {
      for key in ["level", "ts", "caller", "msg"] { #expect(line[key] is String, "\(key) of \(line)") }
    }
    let start = try #require(lines.first { $0["msg"] as? String == "starting an etcd server" })
    #expect(start["etcd-version"] as? String == EtcdRelease.version)
    #expect(start["name"] as? String == "node-a")
    #expect(start["advertise-client-urls"] as? [String] == [etch.clientURL])
    #expect(start["quota-size-bytes"] as? Int == 2_147_483_648)
    let messages = try JSONLog.messages(etch.log)
    let expected = [
      "Running: ", "starting an etcd server", "ready to serve client requests",
      "serving client traffic insecurely; this is strongly discouraged!", "received signal; shutting down",
      "closing etcd server", "closed etcd server",
    ]
    #expect(messages.filter(expected.contains) == expected)
  }

  @Test("Acknowledged writes survive kill -9")
  func survivesKill() async throws {
    let etch = try await RealEtcd.start(.etch)
    for number in 0..<20 { #expect(try await etch.etcdctl("put", "k\(number)", "v").status == 0) }
    etch.kill()
    try await etch.restart()
    let got = try await etch.etcdctl("get", "--prefix", "k", "--count-only", "--write-out", "fields")
    #expect(got.text.contains("\"Count\" : 20"), "\(got)")
    #expect(try JSONLog.messages(etch.log).contains("server has been already initialized"))
  }

  @Test("The member has the same ID as in etcd, and publishes a new name and new client URLs")
  func identity() async throws {
    let folder = TemporaryFolder("etch-serve")
    let port = FreePort.pick()
    let url = "http://127.0.0.1:\(port)"
    let first = try await ServedProcess.start([
      "--data-dir", folder.file("d"), "--listen-client-urls", url, "--advertise-client-urls", "http://10.10.10.11:2379",
      "--initial-advertise-peer-urls", "http://10.10.10.11:2380",
    ])
    let before = try await Program.run(Program.etch, ["--endpoints", url, "member", "list"])
    #expect(
      before.text == "ffcf00e267752181, started, default, http://10.10.10.11:2380, http://10.10.10.11:2379, false\n")
    #expect(await first.end(by: SIGTERM) == 0)
    let second = try await ServedProcess.start([
      "--name", "other", "--data-dir", folder.file("d"), "--listen-client-urls", url, "--advertise-client-urls", url,
    ])
    let after = try await Program.run(Program.etch, ["--endpoints", url, "member", "list"])
    #expect(after.text == "ffcf00e267752181, started, other, http://10.10.10.11:2380, \(url), false\n")
    #expect(await second.end(by: SIGINT) == 0)
  }

  @Test("Listens on several addresses, including a socket file")
  func severalAddresses() async throws {
    let folder = TemporaryFolder("etch-serve")
    let ports = [FreePort.pick(), FreePort.pick()]
    let urls = ports.map { "http://127.0.0.1:\($0)" }
    let server = try await ServedProcess.start([
      "--data-dir", folder.file("d"), "--listen-client-urls",
      (urls + ["unix://\(folder.file("s"))"]).joined(separator: ","),
      "--advertise-client-urls", urls[0],
    ])
    for url in urls + ["unix://\(folder.file("s"))"] {
      let output = try await Program.run(Program.etch, ["--endpoints", url, "put", "a", url])
      #expect(output.status == 0, "\(url): \(output)")
    }
    #expect(await server.end(by: SIGTERM) == 0)
    #expect(!FileManager.default.fileExists(atPath: folder.file("s")))
  }

  @Test("With a config file, other flags and variables are ignored")
  func configFile() async throws {
    let folder = TemporaryFolder("etch-serve")
    let url = "http://127.0.0.1:\(FreePort.pick())"
    let file = try folder.write(
      """
      name: from-file
      data-dir: \(folder.file("d"))
      listen-client-urls: \(url)
      advertise-client-urls: \(url)
      listen-peer-urls: http://127.0.0.1:0
      log-outputs: [stderr]
      """, to: "etcd.yml")
    let server = try await ServedProcess.start(
      ["--config-file", file, "--name", "from-flag"], environment: ["ETCD_MAX_TXN_OPS": "nonsense"])
    let members = try await Program.run(Program.etch, ["--endpoints", url, "member", "list"])
    #expect(members.text.contains(", from-file, "), "\(members)")
    #expect(await server.end(by: SIGTERM) == 0)
    #expect(
      try JSONLog.messages(server.log).contains(
        "loaded server configuration, other configuration command line flags and environment variables will be ignored "
          + "if provided"))
  }

  @Test("A separate log folder is used again after a restart")
  func walFolder() async throws {
    let folder = TemporaryFolder("etch-serve")
    let url = "http://127.0.0.1:\(FreePort.pick())"
    let flags = ["--listen-client-urls", url, "--advertise-client-urls", url, "--data-dir", folder.file("d")]
    let first = try await ServedProcess.start(flags + ["--wal-dir", folder.file("w")])
    #expect(try await Program.run(Program.etch, ["--endpoints", url, "put", "a", "1"]).status == 0)
    #expect(await first.end(by: SIGTERM) == 0)
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.file("w")).contains { $0.hasSuffix(".wal") })
    #expect(!FileManager.default.fileExists(atPath: folder.file("d/member/wal")))
    let second = try await ServedProcess.start(flags + ["--wal-dir", folder.file("w")])
    #expect(try await Program.run(Program.etch, ["--endpoints", url, "get", "a"]).text == "a\n1\n")
    #expect(await second.end(by: SIGTERM) == 0)
  }

  @Test("A service manager is notified when clients can connect")
  func notifies() async throws {
    let folder = TemporaryFolder("etch-serve")
    let socket = try DatagramSocket(folder.file("notify"))
    let url = "http://127.0.0.1:\(FreePort.pick())"
    let server = try await ServedProcess.start(
      ["--data-dir", folder.file("d"), "--listen-client-urls", url, "--advertise-client-urls", url],
      environment: ["NOTIFY_SOCKET": folder.file("notify")])
    #expect(socket.receive() == "READY=1")
    #expect(await server.end(by: SIGTERM) == 0)
  }

  @Test("One port serves clients with and without TLS")
  func bothSchemes() async throws {
    let folder = TemporaryFolder("etch-serve")
    let address = "127.0.0.1:\(FreePort.pick())"
    let server = try await ServedProcess.start([
      "--data-dir", folder.file("d"), "--auto-tls", "--listen-client-urls", "https://\(address),http://\(address)",
      "--advertise-client-urls", "https://\(address)",
    ])
    for scheme in ["http", "https"] {
      let output = try await Program.run(
        Program.etch, ["--insecure-skip-tls-verify", "--endpoints", "\(scheme)://\(address)", "put", "a", scheme])
      #expect(output.text == "OK\n", "\(scheme): \(output)")
    }
    #expect(await server.end(by: SIGTERM) == 0)
  }

  // MARK: Refusals

  @Test("A folder in use by another process is refused")
  func lockedFolder() async throws {
    let etch = try await RealEtcd.start(.etch)
    let output = try await serve(
      "--data-dir", etch.dataDirectory, "--listen-peer-urls", "http://127.0.0.1:0", "--listen-client-urls",
      "http://127.0.0.1:0", "--advertise-client-urls", "http://127.0.0.1:0")
    #expect(output.status == 1)
    let last = try #require(try JSONLog.lines(output.errorText).last)
    #expect(last["level"] as? String == "fatal")
    #expect((last["cause"] as? String)?.contains("in use by process") == true, "\(output)")
  }

  @Test("An address in use is refused in etcd's words")
  func addressInUse() async throws {
    let listener = SilentListener()
    let folder = TemporaryFolder("etch-serve")
    let url = "http://127.0.0.1:\(listener.port)"
    let output = try await serve(
      "--data-dir", folder.file("d"), "--listen-client-urls", url, "--advertise-client-urls", url,
      "--listen-peer-urls", "http://127.0.0.1:0")
    #expect(output.status == 1)
    #expect(
      try JSONLog.lines(output.errorText).last?["error"] as? String
        == "listen tcp 127.0.0.1:\(listener.port): bind: address already in use")
  }

  @Test("--help fits 80 columns")
  func helpWidth() async throws {
    let lines = try await Program.run(Program.etch, ["serve", "--help"]).text.split(separator: "\n")
    #expect(!lines.isEmpty && lines.filter { $0.count > 80 } == [])
  }

  @Test("etcd's proxy commands are refused", arguments: ["gateway", "grpc-proxy"])
  func proxies(_ name: String) async throws {
    let output = try await Program.run(RealEtcd.program("etcd", .etch)!, [name, "start"])
    #expect(output.status == 1)
    #expect(output.errorText.hasPrefix("Error: etcd \(name) is not supported"))
  }

  @Test("A flag without effect is logged, unless it has the default value")
  func withoutEffect() async throws {
    let output = try await serve(
      "--backend-batch-limit", "3", "--max-wals", "3", "--max-snapshots", "5", "--raft-read-timeout", "5000ms",
      "--initial-cluster",
      "nobody=http://localhost:2380", "--data-dir", "/nowhere", "--listen-peer-urls", "http://127.0.0.1:0",
      "--listen-client-urls", "http://127.0.0.1:0", "--advertise-client-urls", "http://127.0.0.1:0")
    let warnings = try JSONLog.lines(output.errorText).filter { $0["msg"] as? String == "flag has no effect here" }
    #expect(warnings.map { $0["flag"] as? String } == ["--backend-batch-limit"])
    #expect(warnings.map { $0["level"] as? String } == ["warn"])
  }

  @Test("A quota that exceeds the memory gets a warning", arguments: [1 << 20, 1 << 50])
  func quotaAndMemory(quota: Int) async throws {
    let etch = try await RealEtcd.start(.etch, .init(arguments: ["--quota-backend-bytes", "\(quota)"]))
    etch.stop()
    #expect(etch.log.contains("exceeds the usable memory") == (quota > 1 << 20))
  }

  @Test("The directory of an embedded cluster is refused, and left unchanged")
  func clusterDirectory() async throws {
    let folder = TemporaryFolder("etch-serve")
    let output = try await folder.bash(
      """
      "$ETCH" --nodes 1 --data-dir c -c 'put a 1' > /dev/null
      timeout 30 "$ETCH" serve --data-dir c --listen-peer-urls http://127.0.0.1:0 \\
        --listen-client-urls http://127.0.0.1:0 --advertise-client-urls http://127.0.0.1:0
      echo $? c/*
      """)
    #expect(output.text == "1 c/node-1 c/nodes\n" && output.errorText.contains("`etch --data-dir DIR`"), "\(output)")
  }
}
