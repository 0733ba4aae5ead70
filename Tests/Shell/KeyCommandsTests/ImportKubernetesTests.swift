import Foundation
import TestSupport
import Testing

@Suite("Recovering Kubernetes objects", .timeLimit(.minutes(5)))
struct ImportKubernetesTests {
  private static let key = "/registry/namespaces/shop"
  private let folder = TemporaryFolder()

  private static func object(_ metadata: String, _ rest: String = "") -> String {
    #"'{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop","uid":"1"\#(metadata)}\#(rest)}'"#
  }

  private static let marked = object(#","deletionTimestamp":"2026-01-31T10:00:00Z""#)
  /// The last revision without the mark is 3, and the last with it is 5.
  private static let history = [
    "put \(key) \(object(""))", "put /registry/namespaces/kube-system 1", "put \(key) \(marked)",
    "put \(key) \(marked)",
    "export \(key) marked.ndjson", "snapshot save marked.db", "del \(key)",
  ]

  private func etch(_ flags: [String], _ lines: [String]) async throws -> Program.Output {
    let arguments = flags + lines.flatMap { ["-c", $0] }
    return try await Program.run("sh", ["-c", #"cd "$0" && exec "$@""#, folder.path, Program.etch] + arguments)
  }

  @Test(
    "Every way of bringing back a marked object warns, and names the last good revision if it has a history",
    arguments: [
      ("revert \(key)@5", true), ("put /kubernetes.io/namespaces/shop \(marked)", false),
      ("revert --prefix /registry/ --rev 5", true), ("undo", true),
      ("import marked.db", true), ("import marked.db /registry --prune", true), ("import marked.ndjson", false),
      ("cp \(key) /registry/copy --rev 5", false), ("put \(key) \(marked)", false), ("set \(key) \(marked)", false),
      ("txn put \(key) \(marked)", false), ("snapshot restore marked.db --member node-1", true),
    ])
  func deletionMark(line: String, hasHistory: Bool) async throws {
    let output = try await etch(["--nodes", "1"], Self.history + [line])
    #expect(output.status == 0 && output.errorText.ranges(of: "is marked for deletion").count == 1, "\(output)")
    #expect(output.errorText.contains(hasHistory ? "recover revision 3," : "2026-01-31T10:00:00Z"), "\(output)")
  }

  @Test("A replay says which namespaces are being deleted at its last revision")
  func replay() async throws {
    _ = try await etch(["--data-dir", "data"], Self.history)
    #expect(try await etch(["--replay", "data", "--until", "5"], ["ls"]).errorText.contains("recover revision 3,"))
    #expect(try await !etch(["--replay", "data", "--until", "3"], ["ls"]).errorText.contains("marked"))
    #expect(try await etch(["--replay", "data", "--until", "5m"], ["ls"]).errorText.contains("no revision is known"))
  }

  @Test("assert compares the cluster's ID, revision and health")
  func clusterComparisons() async throws {
    let lines = [
      "put a 1", "assert cluster(revision) > 1 and cluster(health) = healthy and value(a) = 1 and cluster(id) != 1",
      "assert --fails-with 'cluster(id) = 1' assert cluster(id) = 1", "assert --fails assert cluster(revision) > 2",
      "lab stop node-2", "assert cluster(health) = degraded --within 1m",
    ]
    let output = try await etch(["--nodes", "3"], lines)
    #expect(output.status == 0, "\(output)")
    #expect(try await etch(["--nodes", "1"], ["assert cluster(size) = 1"]).status == 128)
  }

  @Test("du counts Secrets by their encryption key")
  func encryption() async throws {
    let values = [
      "k8s:enc:aescbc:v1:old:x", "k8s:enc:aescbc:v1:old:y", "k8s:enc:kms:v2:new:z",
      Self.object("").replacing("Namespace", with: "Secret"), "k8s:enc:aescbc:v1:key-2026-12-10T22:54:38Z:x",
    ]
    let puts = values.enumerated().map { "put /kubernetes.io/secrets/shop/\($0) \($1)" }
    let text = try await etch(["--nodes", "1"], puts + ["du /kubernetes.io"]).errorText
    for expected in [
      "encrypted by Kubernetes (aescbc v1, old): 2", "(kms v2, new): 1", "not encrypted: 1", "22:54:38Z): 1",
    ] {
      #expect(text.contains(expected), "\(text)")
    }
  }

  @Test("A failure of health itself is not mistaken for a verdict")
  func healthFailure() async throws {
    #expect(try await Program.run(Program.etch, ["--nodes", "1", "health", "--mistyped"]).status == 3)
  }

  @Test("Without a revision, revert skips the marked versions")
  func unmarkedVersion() async throws {
    let output = try await etch(["--nodes", "1"], Self.history + ["revert \(Self.key)", "get \(Self.key)"])
    #expect(output.status == 0 && !output.text.contains("deletionTimestamp"), "\(output)")
  }

  @Test(
    "Every way of bringing back an object names its owner, but only if that is gone",
    arguments: ["undo", "revert /registry/a/b", "import out.ndjson /registry/a"])
  func missingOwner(line: String) async throws {
    let child = Self.object(#","ownerReferences":[{"apiVersion":"v1","kind":"Namespace","name":"shop","uid":"9"}]"#)
    for uid in ["8", "9"] {
      let owner = Self.object("").replacing(#""1""#, with: #""\#(uid)""#)
      let lines = [
        "put /registry/a/b \(child)", Self.history[1], "put \(Self.key) \(owner)", "export / out.ndjson",
        "del /registry/a/b",
      ]
      let output = try await etch(["--nodes", "1"], lines + [line])
      #expect(
        output.status == 0 && output.errorText.contains("the Namespace shop, is gone") == (uid == "8"), "\(output)")
    }
  }
}
