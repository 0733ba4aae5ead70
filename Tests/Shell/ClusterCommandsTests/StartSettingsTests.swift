import ShellCore
import TestSupport
import Testing

@testable import ClusterCommands

@Suite("The settings that member add prints", .timeLimit(.minutes(2)))
struct StartSettingsTests {
  private func lines(name: String, for audience: Audience) -> [String] {
    StartSettings(name: name, peerURLs: nil, cluster: [(name, ["http://b:2380"])]).lines(for: audience)
  }

  @Test("sh reads the name unchanged", arguments: ["node-b", "a b", "$HOME", "`echo x`", "it's $(echo x)", #"a"\b"#])
  func pasted(name: String) async throws {
    let script = lines(name: name, for: .person) + [#"printf '%s|%s' "$ETCD_NAME" "$ETCD_INITIAL_CLUSTER""#]
    let output = try await Program.run("/bin/sh", ["-c", script.joined(separator: "\n")])
    #expect(output.text == "\(name)|\(name)=http://b:2380")
  }

  @Test("Ordinary names keep etcdctl's double quotes, and so do all names under the name etcdctl")
  func doubleQuotes() {
    #expect(lines(name: "node-b", for: .script)[0] == #"ETCD_NAME="node-b""#)
    #expect(lines(name: "$a", for: .etcdctl)[0] == #"ETCD_NAME="$a""#)
  }
}
