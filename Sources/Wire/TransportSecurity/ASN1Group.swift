import SwiftASN1

/// A sequence, a set or an explicit tag, for writing DER without a type for each structure.
struct ASN1Group: DERSerializable {
  private let identifier: ASN1Identifier
  private let parts: [any DERSerializable]

  init(_ parts: [any DERSerializable], as identifier: ASN1Identifier = .sequence) {
    self.identifier = identifier
    self.parts = parts
  }

  func serialize(into coder: inout DER.Serializer) throws {
    try coder.appendConstructedNode(identifier: identifier) { coder in
      for part in parts { try part.serialize(into: &coder) }
    }
  }
}

extension DERSerializable {
  func derBytes() throws -> [UInt8] {
    var coder = DER.Serializer()
    try coder.serialize(self)
    return coder.serializedBytes
  }
}
