import Documents
import Essentials
import ProtobufWire

/// An object as the API server of Kubernetes stores it in etcd. Built-in kinds are protobuf in an envelope with their
/// type, and custom resources are JSON or CBOR.
///
///     6b 38 73 00 | 1: { 1: "apps/v1"  2: "Deployment" }   2: { 1: metadata  2: spec … }
///     k  8  s  \0
package struct KubernetesObject {
  enum Encoding {
    case protobuf(envelope: ProtobufFields)
    case json, cbor
  }

  static let mark = Array("k8s\0".utf8)  // The magic bytes before the protobuf envelope.

  let encoding: Encoding
  /// The data that the API server would send, before it adds the resource version and defaults.
  package let document: Document

  private static let knownPrefixes = [mark, Document.cborMark, Array(#"{"apiVersion""#.utf8), Array(#"{"kind""#.utf8)]

  private static let versionField = Array(#"apiVersion":"#.utf8)  // Finds JSON that starts with another field.

  /// A cheap test of whether a value starts like an object. The API server always writes an object's type first.
  package static func hasObjectPrefix(_ value: Data) -> Bool {
    value.withUnsafeBytes { bytes in
      let first = bytes.first
      guard first == mark[0] || first == Document.cborMark[0] || first == UInt8(ascii: "{") else { return false }
      return knownPrefixes.contains { bytes.starts(with: $0) }
    }
  }

  /// Decodes a stored value. Returns nil if it is not a Kubernetes object.
  package init?(_ value: Data) {
    guard Self.hasObjectPrefix(value) || value.withUnsafeBytes({ $0.contains(text: Self.versionField) }) else {
      return nil
    }
    if value.starts(with: Self.mark) {
      var decoder = ProtobufDecoder()
      guard let envelope = Self.envelope(of: value), let document = decoder.object(in: envelope) else { return nil }
      encoding = .protobuf(envelope: envelope)
      self.document = document
    } else if value.starts(with: Document.cborMark) {
      guard let document = Document(cbor: Array(value)[...]), document.members != nil else { return nil }
      encoding = .cbor
      self.document = document
    } else {
      // Reject a manifest that a user keeps in a key. Unlike a stored object, it has no UID and usually several lines.
      guard value.starts(with: "{\"".utf8),
        !value.dropLast().contains(UInt8(ascii: "\n")), let document = try? Document(json: Array(value)),
        document["apiVersion"] != nil, document["kind"] != nil, document["metadata"]?["uid"] != nil
      else { return nil }
      encoding = .json
      self.document = document
    }
  }

  /// A faster equivalent of `KubernetesObject(value)?.yaml()`, which skips decoding the managed fields.
  package static func yaml(of value: Data) -> [UInt8]? {
    guard value.withUnsafeBytes({ $0.starts(with: mark) }) else { return Self(value)?.yaml() }
    guard let envelope = envelope(of: value) else { return nil }
    return KubernetesSchema.withUnsharedMessages { messages in
      var decoder = ProtobufDecoder(messages: messages)
      decoder.skipsManagedFields = true
      return decoder.object(in: envelope)?.sortedYAML
    }
  }

  private static func envelope(of value: Data) -> ProtobufFields? { ProtobufFields(Array(value).dropFirst(mark.count)) }

  package var kind: String { document["kind"]?.string ?? "" }

  /// The end of the object's key: `shop/web`, or without a namespace `web`. Nil if it has no name.
  package var path: String? {
    let names = ["namespace", "name"].compactMap { document["metadata"]?[$0]?.string }.filter { !$0.isEmpty }
    return names.isEmpty ? nil : names.joined(separator: "/")
  }

  /// True if the stored value is text, which can be read and edited as it is.
  package var isJSON: Bool { if case .json = encoding { true } else { false } }

  /// The object as `kubectl get -o yaml` prints it, with or without `--show-managed-fields`.
  package func yaml(showsManagedFields: Bool = false) -> [UInt8] {
    var shown = document
    if !showsManagedFields { shown["metadata"]?["managedFields"] = nil }
    return shown.sortedYAML
  }
}

extension Document {
  /// The name of a Kubernetes object's message in ``KubernetesSchema``.
  var messageType: String {
    KubernetesSchema.type(version: self["apiVersion"]?.string ?? "", kind: self["kind"]?.string ?? "")
  }
}

extension ProtobufDecoder {
  /// Decodes an envelope. Its field 1 has the API version (1) and the kind (2), and its field 2 is the object.
  mutating func object(in envelope: ProtobufFields) -> Document? {
    guard let type = envelope[1]?.bytes.flatMap(ProtobufFields.init), let version = type[1]?.bytes,
      let kind = type[2]?.bytes, let wire = envelope[2]?.bytes
    else { return nil }
    let name = KubernetesSchema.type(
      version: String(decoding: version, as: UTF8.self), kind: String(decoding: kind, as: UTF8.self))
    guard var members = message(wire, as: name) else { return nil }
    let head = [
      Document.Member(Array("apiVersion".utf8), .text(Array(version))),
      Document.Member(Array("kind".utf8), .text(Array(kind))),
    ]
    members.insert(contentsOf: head, at: 0)
    return .map(members)
  }
}
