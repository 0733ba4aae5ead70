import Documents
import Foundation
import StoredValues
import TestSupport
import Testing

@testable import ShellOutput

@Suite("Kubernetes objects")
struct KubernetesObjectTests {
  static let metadata = Wire.message(
    (1, "web"), (2, ""), (3, "default"), (7, 2), (8, Wire.message((1, 1_700_000_000), (2, 0))),
    (11, Wire.message((1, "app"), (2, "web"))), (17, Wire.message((1, "kubectl"))))

  @Test("A Kubernetes object is shown as by kubectl")
  func deployment() {
    let container = Wire.message(
      (1, "main"), (2, "nginx"), (8, Wire.message((1, Wire.message((1, "cpu"), (2, Wire.message((1, "500m"))))))))
    let volume = Wire.message((1, "tmp"), (2, Wire.message((2, ""))))
    let label = Wire.message((1, "control-plane"), (2, ""))
    let template = Wire.message((2, Wire.message((2, container), (1, volume), (7, label))))
    let strategy = Wire.message((2, Wire.message((1, Wire.message((1, 1), (2, 0), (3, "25%"))))))
    let object = Wire.message((1, Self.metadata), (2, Wire.message((1, 0), (3, template), (4, strategy))), (3, ""))
    #expect(
      readable(Wire.kubernetes("apps/v1", "Deployment", object)) == """
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          creationTimestamp: "2023-11-14T22:13:20Z"
          generation: 2
          labels:
            app: web
          name: web
          namespace: default
        spec:
          replicas: 0
          selector: null
          strategy:
            rollingUpdate:
              maxUnavailable: 25%
          template:
            spec:
              containers:
              - image: nginx
                name: main
                resources:
                  limits:
                    cpu: 500m
              nodeSelector:
                control-plane: ""
              volumes:
              - emptyDir: {}
                name: tmp
        status: {}
        """)
  }

  @Test("A Kubernetes object with a dotted group and a text of several lines is shown")
  func configuration() {
    let map = Wire.message((1, Self.metadata), (2, Wire.message((1, "a.yaml"), (2, "a: 1\n\nb: 2\n"))))
    #expect(
      readable(Wire.kubernetes("v1", "ConfigMap", map)).contains(
        "\ndata:\n  a.yaml: |\n    a: 1\n\n    b: 2\n"))
    let role = Wire.message((1, Self.metadata), (2, Wire.message((1, "get"), (1, "list"))))
    #expect(
      readable(Wire.kubernetes("rbac.authorization.k8s.io/v1", "Role", role)).hasSuffix(
        "\nrules:\n- verbs:\n  - get\n  - list"))
  }

  @Test("A Kubernetes object of an unknown kind is shown with its metadata and numbered fields")
  func unknownKind() {
    let text = readable(Wire.kubernetes("example.com/v1", "Widget", Wire.message((1, Self.metadata), (2, 7))))
    #expect(text.hasPrefix("\"2\": 7\napiVersion: example.com/v1\nkind: Widget\nmetadata:\n"))
    #expect(text.hasSuffix("\n  name: web\n  namespace: default"))
  }

  /// With a field of a later release.
  private static let nginx = Wire.message(
    (1, "main"), (2, "nginx:1.25"), (4, "-v"), (4, "two\nlines"), (6, Wire.message((1, "http"), (3, 80))),
    (8, Wire.message((1, Wire.message((1, "cpu"), (2, Wire.message((1, "500m"))))))), (99, future))
  private static let future = Wire.message((2, 5), (1, "later"))

  private static let deployment = Wire.kubernetes(
    "apps/v1", "Deployment",
    Wire.message((1, metadata), (2, Wire.message((1, 3), (3, Wire.message((2, Wire.message((2, nginx))))), (7, 0)))))

  private func edit(_ old: String, _ new: String) throws -> (text: String, value: Data?) {
    let object = try #require(KubernetesObject(Self.deployment))
    let text = String(decoding: object.yaml(), as: UTF8.self)
    try #require(text.contains(old))
    return (text.replacing(old, with: new), try object.value(afterEdit: Data(text.replacing(old, with: new).utf8)))
  }

  @Test(
    "An edited Kubernetes object shows exactly the edited lines, and keeps its unknown and managed fields",
    arguments: [
      ("replicas: 3", "replicas: -300"), ("nginx:1.25", "nginx:1.25.1-alpine"), ("cpu: 500m", "cpu: \"2\""),
      ("  lines", "  lines\n          and: more"), ("app: web", "app: 'w: b'"), ("2023-11-14", "2024-02-29"),
      ("  replicas: 3\n", ""), ("  replicas: 3", "  paused: true\n  replicas: 3"),
      ("containers:\n", "containers:\n      - name: first\n"),
    ])
  func edited(old: String, new: String) throws {
    let (text, value) = try edit(old, new)
    let changed = try #require(value)
    #expect(readable(changed) + "\n" == text)
    #expect(changed.contains(Wire.message((99, Self.future))) && changed.contains("kubectl".utf8))
  }

  @Test("A comment is no change")
  func comment() throws { #expect(try edit("nginx:1.25", "'nginx:1.25' # old").value == nil) }

  @Test(
    "What Kubernetes couldn't read back is refused",
    arguments: [
      ("replicas: 3", "replicas: many", "spec.replicas takes a whole number"),
      ("replicas: 3", "replicas: 5000000000", "of 32 bits"),
      ("replicas: 3", "replica: 3", "spec.replica is not a known"),
      ("replicas: 3", "replicas: 3\n  replicas: 4", "given twice"), ("cpu: 500m", "cpu: lots", "takes a quantity"),
      ("kind: Deployment", "kind: Pod", "kind can't be changed"), ("  name: web", "  name: db", "metadata.name can't"),
      ("2023-11-14", "2023-02-30", "takes a time"), ("app: web", "app:", "metadata.labels.app takes a text"),
      ("later", "sooner", "can only be kept or removed"), ("- -v", "- [v]", "containers[0].args[0] takes a text"),
    ])
  func refused(old: String, new: String, message: String) {
    let flaw = #expect(throws: Document.Flaw.self) { try edit(old, new) }
    #expect(flaw?.text.contains(message) == true && flaw?.place != nil, "\(flaw?.text ?? "")")
  }

  @Test("A change that kubectl doesn't show is still a difference")
  func hiddenChange() throws {
    let other = Data(Self.deployment.replacing("kubectl".utf8, with: "kubelet".utf8))
    let (old, new) = LineDifference.comparable(Self.deployment, other, decodes: true)
    #expect(old?.contains("manager: kubectl".utf8) == true && new?.contains("manager: kubelet".utf8) == true)
  }

  @Test("JSON that the API server has stored is shown as YAML, but a manifest in a key is not")
  func json() {
    let stored = #"{"kind":"Widget","apiVersion":"a/v1","metadata":{"uid":"1"}}"#
    #expect(readable(Data((stored + "\n").utf8)) == "apiVersion: a/v1\nkind: Widget\nmetadata:\n  uid: \"1\"")
    #expect(KubernetesObject(Data(stored.replacing("uid", with: "name").utf8)) == nil)
  }

  @Test("A damaged object never crashes the decoder or the editor")
  func damaged() {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<TestTier.count(everyday: 100, merge: 1000) {
      var value = Self.deployment
      value[Int.random(in: value.indices, using: &random)] = UInt8.random(in: 0...255, using: &random)
      guard let object = KubernetesObject(value) else { continue }
      #expect(throws: Never.self) { try Document.all(inYAML: object.yaml()) }
      _ = try? object.value(afterEdit: Data(object.yaml() + "status: {}\n".utf8))
    }
  }
}
