import Documents
import Essentials
import ShellLanguage
import StoredValues

/// A kind of value that is easily damaged in an editor, so that programs can no longer read it.
public enum FragileForm: Sendable {
  /// A binary value of Kubernetes' API server: protobuf, CBOR, or encrypted.
  case kubernetes
  case protobuf
  case json

  /// Nil for plain text, and for bytes of unknown meaning.
  public init?(of value: Data) {
    var isBinary: Bool { Quoting.pastable(value, keepsLines: true).hasPrefix("$'") }  // Binary data is quoted as $'…'.
    if value.starts(with: "k8s\0".utf8) || EncryptedValue(value) != nil || value.starts(with: Document.cborMark) {
      self = .kubernetes
    } else if PrettyJSON.isObjectOrArray(value) {
      self = .json
    } else if isBinary, FieldTree(guessing: Array(value)[...]) != nil {
      self = .protobuf
    } else {
      return nil
    }
  }
}

/// A value for a person to read: lays out long JSON, Kubernetes objects and other protobuf, and writes all else as
/// ``Quoting/pastable(_:keepsLines:)`` does.
public func readable(_ value: Data) -> String {
  if let yaml = KubernetesObject.yaml(of: value) { return String(decoding: yaml.dropLast(), as: UTF8.self) }
  if let encrypted = EncryptedValue(value) { return "(\(value.count) bytes, \(encrypted.description))" }
  let text = Quoting.pastable(value, keepsLines: true)
  // Try JSON for printable text, and protobuf for binary values, which `pastable` quotes as $'…'.
  guard text.hasPrefix("$'") else { return PrettyJSON.layOut(value) ?? text }
  return FieldTree(guessing: Array(value)[...])?.text ?? text
}
