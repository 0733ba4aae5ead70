import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellPrompt

@Suite(.needsEtcd35, .timeLimit(.minutes(2))) struct GRPCProxyTests {
  @Test("Through etcd's gRPC proxy, Tab sees new keys, a watch sends no progress request, and health is unknown")
  func proxy() async throws {
    let server = try await RealEtcd.start()
    let (folder, address) = (TemporaryFolder(), "127.0.0.1:\(FreePort.pick())")
    // The proxy ends with the script's standard input.
    let proxy = try Conversation(
      "sh",
      [
        "-c",
        #""$0" grpc-proxy start --endpoints "$1" --listen-addr "$2" --advertise-client-url "$2" >"$3" 2>&1 & read -r line; kill -9 $!"#,
        RealEtcd.program("etcd")!, server.clientAddress, address, folder.file("log"),
      ], timeout: .seconds(120))
    defer { _ = try? proxy.end() }
    let etcd = try RemoteEtcd(.init(endpoints: [address]))
    try await eventually { (try? await etcd.put(PutRequest("/a", "1"))) != nil }
    func completions() async throws -> [String] {
      var found: [String] = []
      _ = try await KeyLister.list(Array("/".utf8), on: etcd) { found.append(String(decoding: $0, as: UTF8.self)) }
      return found
    }
    #expect(try await completions() == ["/a"])
    _ = try await server.etcdctl("put", "/b", "1")
    #expect(try await completions() == ["/a", "/b"])

    // The end of a script asks its watches for their progress.
    let output = try await etch("--endpoints", address, "-c", "watch /b --rev 1 &", "-c", "put /other 1")
    #expect(output.text.contains("PUT\n/b\n1"), "\(output)")
    #expect(try !folder.read("log").contains("not supported request type"))

    for (command, status) in [(["status"], 5), (["health", "0.1s"], 3), (["cluster-health"], 5)] {
      let report = try await etch(["--endpoints", address] + command)
      #expect(report.status == status && report.text.contains("the cluster's health is unknown"), "\(report)")
      let reason = "the endpoint is a proxy"
      #expect((report.text + report.errorText).contains(reason), "\(report)")
    }
    // The proxy's advertised address is verified like a member's.
    let alias = address.replacing("127.0.0.1", with: "localhost")
    #expect(try await etch("--endpoints", alias, "endpoint", "health", "--cluster").status == 0)
    await etcd.close()
  }
}
