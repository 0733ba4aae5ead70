import Foundation
import TestSupport
import Testing

@testable import ShellOutput

/// Protobuf messages made by hand.
private enum Wire {
  static func number(_ value: UInt64) -> [UInt8] {
    value < 0x80 ? [UInt8(value)] : [UInt8(value & 0x7f) | 0x80] + number(value >> 7)
  }

  static func message(_ fields: (Int, any Sendable)...) -> [UInt8] {
    fields.flatMap { field, value -> [UInt8] in
      switch value {
      case let value as Int: return number(UInt64(field << 3)) + number(UInt64(bitPattern: Int64(value)))
      case let text as String: return number(UInt64(field << 3 | 2)) + number(UInt64(text.utf8.count)) + text.utf8
      case let bytes as [UInt8]: return number(UInt64(field << 3 | 2)) + number(UInt64(bytes.count)) + bytes
      default: preconditionFailure("no field's value: \(value)")
      }
    }
  }

  static func kubernetes(_ version: String, _ kind: String, _ object: [UInt8]) -> Data {
    "k8s\0".data + message((1, message((1, version), (2, kind))), (2, object), (3, ""), (4, ""))
  }
}

@Suite("Values on a terminal")
struct ValueTests {
  static let metadata = Wire.message(
    (1, "web"), (2, ""), (3, "default"), (7, 2), (8, Wire.message((1, 1_700_000_000), (2, 0))),
    (11, Wire.message((1, "app"), (2, "web"))), (17, Wire.message((1, "kubectl"))))

  @Test("A Kubernetes object is shown as by kubectl")
  func deployment() {
    let container = Wire.message(
      (1, "main"), (2, "nginx"), (8, Wire.message((1, Wire.message((1, "cpu"), (2, Wire.message((1, "500m"))))))))
    let template = Wire.message((1, Wire.message((1, ""))), (2, Wire.message((2, container), (2, container))))
    let strategy = Wire.message((2, Wire.message((1, Wire.message((1, 1), (2, 0), (3, "25%"))))))
    let object = Wire.message((1, Self.metadata), (2, Wire.message((1, 0), (3, template), (4, strategy))), (3, ""))
    #expect(
      readable(Wire.kubernetes("apps/v1", "Deployment", object)) == """
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: web
          namespace: default
          generation: 2
          creationTimestamp: 2023-11-14T22:13:20Z
          labels:
            app: web
        spec:
          replicas: 0
          template:
            spec:
              containers:
              - name: main
                image: nginx
                resources:
                  limits:
                    cpu: 500m
              - name: main
                image: nginx
                resources:
                  limits:
                    cpu: 500m
          strategy:
            rollingUpdate:
              maxUnavailable: 25%
        """)
  }

  @Test("A Kubernetes object with a dotted group and a text of several lines is shown")
  func configuration() {
    let map = Wire.message((1, Self.metadata), (2, Wire.message((1, "a.yaml"), (2, "a: 1\n\nb: 2\n"))))
    #expect(
      readable(Wire.kubernetes("v1", "ConfigMap", map)).hasSuffix(
        "\ndata:\n  a.yaml: |\n    a: 1\n\n    b: 2"))
    let role = Wire.message((1, Self.metadata), (2, Wire.message((1, "get"), (1, "list"))))
    #expect(
      readable(Wire.kubernetes("rbac.authorization.k8s.io/v1", "Role", role)).hasSuffix(
        "\nrules:\n- verbs:\n  - get\n  - list"))
  }

  @Test("A Kubernetes object of an unknown kind is shown with its metadata and numbered fields")
  func unknownKind() {
    let text = readable(Wire.kubernetes("example.com/v1", "Widget", Wire.message((1, Self.metadata), (2, 7))))
    #expect(text.hasPrefix("apiVersion: example.com/v1\nkind: Widget\nmetadata:\n  name: web\n"))
    #expect(text.hasSuffix("\n    app: web\n2: 7"))
  }

  private static let nginx = Wire.message(
    (1, "main"), (2, "nginx:1.25"), (4, "-v"), (4, "two\nlines"), (6, Wire.message((1, "http"), (3, 80))),
    (8, Wire.message((1, Wire.message((1, "cpu"), (2, Wire.message((1, "500m"))))))))

  private static let deployment = Wire.kubernetes(
    "apps/v1", "Deployment",
    Wire.message(
      (1, metadata),
      (2, Wire.message((1, 3), (3, Wire.message((2, Wire.message((2, nginx), (2, nginx))))), (7, 0)))))

  @Test(
    "Changed values are written into a Kubernetes object, which then shows exactly the edited lines",
    arguments: [
      ("replicas: 3", "replicas: 300"), ("nginx:1.25", "nginx:1.25.1-alpine"),
      ("containerPort: 80", "containerPort: 8080"),
      ("cpu: 500m", "cpu: 2"), ("- -v", "- --verbose"), ("  lines", "  lines\n          and: more"),
      ("app: web", "app: w: b"),
    ])
  func edited(old: String, new: String) throws {
    let edit = try #require(KubernetesEdit(Self.deployment))
    // Only the last of two equal containers.
    let place = try #require(edit.text.range(of: old, options: .backwards))
    let text = edit.text.replacingCharacters(in: place, with: new)
    let value = try edit.value(after: Data(text.utf8))
    #expect(readable(value) == text)
    // What isn't shown is kept: the way back gives the same bytes.
    #expect(try KubernetesEdit(value)?.value(after: Data(edit.text.utf8)) == Self.deployment)
  }

  @Test("A text in a Kubernetes object may get other lines")
  func editedText() throws {
    let map = Wire.message((1, Self.metadata), (2, Wire.message((1, "a.yaml"), (2, "a: 1\n\nb: 2\n"))))
    let edit = try #require(KubernetesEdit(Wire.kubernetes("v1", "ConfigMap", map)))
    let text = edit.text.replacing("a: 1\n\n", with: "a: 1\n    c: 3\n\n\n")
    let changed = Wire.message((1, Self.metadata), (2, Wire.message((1, "a.yaml"), (2, "a: 1\nc: 3\n\n\nb: 2\n"))))
    #expect(try edit.value(after: Data(text.utf8)) == Wire.kubernetes("v1", "ConfigMap", changed))
  }

  @Test(
    "Other changes of a Kubernetes object are refused, and so are values that Kubernetes cannot read",
    arguments: [
      ("replicas: 3", "replicas: many"), ("replicas: 3", "replicas: 5000000000"), ("replicas: 3", "replicas: "),
      ("replicas: 3", "replicas: 3\n  paused: true"), ("  replicas: 3\n", ""), ("cpu: 500m", "cpu: lots"),
      ("kind: Deployment", "kind: Pod"), ("2023-11-14", "2024-11-14"), ("  name: web", " name: web"),
    ])
  func refused(old: String, new: String) throws {
    let edit = try #require(KubernetesEdit(Self.deployment))
    let text = edit.text.replacing(old, with: new)
    #expect(text != edit.text)
    #expect(throws: KubernetesEdit.Refusal.self) { try edit.value(after: Data(text.utf8)) }
  }

  @Test("Other protobuf messages are shown as a tree of numbered fields")
  func unnamed() {
    let message = Wire.message((1, Wire.message((1, "inner"), (2, 7))), (2, 5), (3, "a"), (3, "two\nlines"))
    #expect(readable(Data(message)) == "1:\n  1: inner\n  2: 7\n2: 5\n3: a\n3: |\n  two\n  lines")
  }

  @Test(
    "Ambiguous bytes are shown as a word that can be pasted back",
    arguments: [
      ([0x00], "$'\\x00'"), ([0x08, 0x01], "$'\\x08\\x01'"), ([0x0a, 0x01, 0x00], "$'\\n\\x01\\x00'"),
      (Array("k8s\0junk".utf8), "$'k8s\\x00junk'"), ([0x0a, 0x02, 0x61], "$'\\n\\x02a'"),
    ] as [([UInt8], String)])
  func bytes(value: [UInt8], expected: String) { #expect(readable(Data(value)) == expected) }

  @Test("Random bytes are not taken for a message and do not crash")
  func random() {
    // The seed is fixed, because random bytes are a valid message once in a long while.
    var generator = SeededGenerator(seed: 1)
    var guessed = 0
    for _ in 0..<5000 {
      let bytes = (0..<Int.random(in: 16...64, using: &generator)).map { _ in
        UInt8.random(in: .min ... .max, using: &generator)
      }
      if FieldTree(guessing: bytes[...]) != nil { guessed += 1 }
      _ = readable("k8s\0".data + bytes)
    }
    #expect(guessed == 0)
  }

  @Test("Deeply nested messages do not overflow the stack")
  func deep() {
    var message = Wire.message((1, "end"))
    for _ in 0..<2000 { message = Wire.message((1, message)) }
    #expect(readable(Data(message)).hasPrefix("$'"))
    #expect(readable(Wire.kubernetes("v1", "Pod", message)).hasPrefix("apiVersion: v1"))
  }
}
