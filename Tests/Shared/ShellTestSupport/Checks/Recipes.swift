import TestSupport
import Testing

@testable import ShellHelp

/// Saves each `etch` block of recipes.md under the name in its comment, and runs each `sh` block.
enum Recipes {
  /// Parts of the output of each block, in order.
  private static let outputs = [
    "OK\nOK\n", "+++ /staging/web/config@", "keys written at revision", "Snapshot saved at etcd-20", "\"value\":\"2\"",
    #"{"host":"10.0.0.1","ttl":60}"#,
    #"{"uri":"/hello","methods":["GET"],"upstream":{"type":"roundrobin","nodes":{"127.0.0.1:1980":1}}}"#,
    "traefik/http/routers/shop/entryPoints/0\nweb\n", "PORT=9090\n",
    "User app exists already",
  ]

  static func run(on release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release)
    defer { server.stop() }
    let folder = TemporaryFolder()
    func run(_ lines: String) async throws -> Program.Output {
      try await folder.bash("set -e; exec 2>&1\n\(lines)", environment: ["ETCDCTL_ENDPOINTS": server.clientURL])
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
