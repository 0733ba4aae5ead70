import Documents
import Essentials
import JSONSyntax

/// A stored value that parses as a Kubernetes object, or as a JSON or YAML map or list.
package enum StructuredValue {
  case kubernetes(KubernetesObject)
  case json(Document)
  case yaml(Document)

  /// Deeper documents would overflow the stack of code that walks them.
  private static let depthMax = 100

  /// Returns nil for an unstructured value. One line such as `note: call me` counts as text, although it is valid YAML.
  package init?(_ value: Data) {
    let bytes = Array(value)
    let start = bytes.first { !" \t\r\n".utf8.contains($0) }
    let hasBrackets = start == UInt8(ascii: "{") || start == UInt8(ascii: "[")
    var nesting = JSONNesting()
    for byte in bytes where hasBrackets {
      nesting.add(byte)
      if nesting.depth > Self.depthMax { return nil }
    }
    if let object = KubernetesObject(value) {
      self = .kubernetes(object)
    } else if hasBrackets, let document = try? Document(json: bytes) {
      self = .json(document)
    } else if !hasBrackets, bytes.contains(UInt8(ascii: "\n")), let documents = try? Document.all(inYAML: bytes),
      documents.count == 1, documents[0].members != nil || documents[0].items != nil
    {
      self = .yaml(documents[0])
    } else {
      return nil
    }
  }

  package var document: Document {
    switch self {
    case .kubernetes(let object): object.document
    case .json(let document), .yaml(let document): document
    }
  }
}
