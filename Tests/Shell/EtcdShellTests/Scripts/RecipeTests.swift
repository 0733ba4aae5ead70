import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellHelp

/// Saves each `etch` block of the page under the name in its comment, and runs each `sh` block.
@Suite("The manual's recipes", .timeLimit(.minutes(10)))
struct RecipeTests {
  /// Parts of the output of each block, in order.
  private static let outputs = [
    "OK\nOK\n", "+++ /staging/web/config@", "keys written at revision", "Snapshot saved at etcd-20", "\"value\":\"2\"",
    #"{"host":"10.0.0.1","ttl":60}"#,
    #"{"uri":"/hello","methods":["GET"],"upstream":{"type":"roundrobin","nodes":{"127.0.0.1:1980":1}}}"#,
    "traefik/http/routers/shop/entryPoints/0\nweb\n", "PORT=9090\n",
    "User app exists already",
  ]

  @Test("They run on etch") func onEtch() async throws { try await run(on: .etch) }

  @Test("They run on etcd", .needsEtcd35) func onEtcd() async throws { try await run(on: .v35) }

  private func run(on release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    defer { server.stop() }
    let folder = TemporaryFolder()
    try FileManager.default.createSymbolicLink(atPath: folder.file("etch"), withDestinationPath: Program.etch)
    let environment = "PATH=$PWD:$PATH ETCDCTL_ENDPOINTS=\(server.clientURL) ETCDCTL_COMMAND_TIMEOUT=60s"
    func run(_ lines: String) async throws -> Program.Output {
      try await Program.run(
        "bash", ["-ec", "cd '\(folder.path)'; export \(environment); exec 2>&1\n\(lines)"], timeout: .seconds(180))
    }
    var outputs = Self.outputs[...]
    for case .code(let language, let lines) in ManualDocument.named("recipes.md").blocks {
      let text = lines.joined(separator: "\n") + "\n"
      if language == "etch" {
        let comment = lines.first { $0.hasPrefix("# ") }
        _ = try folder.write(text, to: String(comment!.dropFirst(2)))
        continue
      }
      let (output, expected) = (try await run(text), outputs.removeFirst())
      #expect(
        output.status == 0 && output.text.contains(expected) && !output.text.contains("warning"), "\(text)\(output)")
    }
    #expect(outputs.isEmpty)
    let left = try await run("etch --user root:one get --prefix /staging/")
    let keys = """
      /staging/web/config
      {"env": "staging", "port": 8080}
      /staging/web/motd
      Welcome to staging.
      """
    #expect(left.text.hasPrefix(keys), "\(left.text.prefix(300))")
  }
}
