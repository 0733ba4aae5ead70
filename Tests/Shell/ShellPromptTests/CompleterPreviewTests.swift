import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellOutput
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Previews and descriptions in the completion menu", .timeLimit(.minutes(2)))
struct CompleterPreviewTests {
  private static let yaml = "# \(String(repeating: "billing ", count: 12))\nname: a\nlevel: "

  private func preview(_ value: String, key: String = "/app/key") -> String {
    ValuePreview.text(of: Data(value.utf8), named: Array(key.utf8), under: SecretPolicy())
  }

  @Test(
    "Keys that suggest a credential hide their values",
    arguments: [
      "/registry/secrets/a/b", "/db/Password", "/env=prod/token", "/stripe/apiKey", "/api/key", "/server.key", "/db/pw",
    ])
  func secretKeys(key: String) { #expect(preview("x", key: key) == ValuePreview.hidden) }

  @Test(
    "Values that look like credentials are hidden",
    arguments: [
      "k8s:enc:aescbc:v1:key1:x", "k8s\0\n\u{c}\n\u{2}v1\u{12}\u{6}Secret\u{12}\0", "a=1 password=x",
      "postgres://joe:x@db",
      "-----BEGIN PRIVATE KEY-----", "0123456789abcdefghijklmn", "aB3/dE6+gH9_jK",
      "01234567-89ab-cdef-0123-456789abcdef",
      "data: eA==\n" + String(repeating: "a: b\n", count: 100) + "kind: Secret",
    ])
  func secretValues(value: String) { #expect(preview(value) == ValuePreview.hidden) }

  @Test("Other values are shown on one short line, without control characters")
  func ordinaryValues() {
    #expect(preview("{\n  \"author\": 1\n}") == "{ \"author\": 1 }")
    #expect(preview("http://db.internal:5432") == "http://db.internal:5432")
    #expect(preview("a\0b").hasPrefix("(binary"))
    #expect(preview(String(repeating: "word ", count: 100)).count < 100)
    #expect(preview("a\u{1b}[2J\u{9b}\u{7}").utf8.allSatisfy { (0x20..<0x7f).contains($0) })
  }

  @Test("A value is read only on selection, at the session's revision, and a secret is not read at all")
  func reading() async throws {
    let node = try EtcdNode.boot()
    for (key, value) in [("/a/password", "x"), ("/a/port", "old"), ("/a/port", "new")] {
      _ = try await node.put(PutRequest(key, value))
    }
    let etcd = FarEtcd(node)
    let session = CapturedSession(etcd, mode: .prompt).session
    let completer = Completer(waitingFor: session)
    let previews = await completer.complete("get /a/", cursor: 7).candidates.compactMap(\.preview)
    try #require(previews.count == 2)
    let secret = await previews[0]()
    #expect(secret == ValuePreview.hidden && etcd.counts.ranges == 1)
    let current = await previews[1]()
    #expect(current == "new" && etcd.counts.ranges == 2)
    let revisions = await completer.complete("diff /a/password@", cursor: 17)
    #expect(revisions.candidates.map(\.description) == [ValuePreview.hidden])
    session.viewpoint = Viewpoint(revision: 3)
    let past = await previews[1]()
    #expect(past == "old")
    await node.close()
  }

  @Test("Lab members are sorted by name, and show their role and health")
  func labMembers() async throws {
    let lab = StubLab()
    try await lab.perform(.stop("node-3"))
    let etcd = StubEtcd(members: [3, 1, 2].map { (id: UInt64) in Member(id, named: "node-\(id)") })
    let completer = Completer(waitingFor: CapturedSession(etcd, lab: lab, mode: .prompt).session)
    let found = await completer.complete("member remove ", cursor: 14)
    #expect(found.candidates.map(\.description) == ["leader, up", "follower, up", "stopped"])
  }

  @Test("Other members are described from the last poll")
  func polledMembers() async throws {
    let node = try EtcdNode.boot()
    let session = CapturedSession(node, mode: .prompt).session
    let completer = Completer(waitingFor: session)
    completer.record(await session.examiner(through: node).observe(.readOnly), of: session.connection)
    #expect(await completer.complete("member remove ", cursor: 14).candidates.map(\.description) == ["leader, serving"])
    await node.close()
  }

  @Test("Tab tells the versions of a long value apart, but shows no secret", arguments: ["level", "password"])
  func revisions(field: String) async throws {
    let node = try EtcdNode.boot()
    for value in ["info", "hunter2"] {
      _ = try await node.put(PutRequest("k", Self.yaml.replacing("level", with: field) + value))
    }
    let completer = Completer(waitingFor: CapturedSession(node, mode: .prompt).session)
    let text = try #require(await completer.complete("revert k ", cursor: 9).candidates.first?.description)
    #expect(field == "level" ? text == "level info → hunter2" : !text.contains("hunter2"), "\(text)")
  }
}
