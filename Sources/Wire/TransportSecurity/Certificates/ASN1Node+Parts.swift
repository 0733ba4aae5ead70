import SwiftASN1

extension ASN1Node {
  /// The parts of a sequence, a set or an explicit tag; none for other nodes.
  var children: [ASN1Node] { if case .constructed(let nodes) = content { Array(nodes) } else { [] } }

  /// The content of a number, a string or a time; empty for other nodes.
  var bytes: ArraySlice<UInt8> { if case .primitive(let bytes) = content { bytes } else { [] } }

  /// The first part of a sequence, if it is an identifier, as in `{ algorithm, parameters }`.
  var oid: ASN1ObjectIdentifier? { children.first.flatMap { try? ASN1ObjectIdentifier(derEncoded: $0) } }

  /// The part of a sequence that has the tag `[number]`.
  subscript(tag number: UInt) -> ASN1Node? {
    children.first { $0.identifier == ASN1Identifier(tagWithNumber: number, tagClass: .contextSpecific) }
  }
}
