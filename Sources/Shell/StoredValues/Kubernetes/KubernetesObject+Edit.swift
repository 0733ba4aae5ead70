import Documents
import Essentials
import ProtobufWire

extension KubernetesObject {
  private typealias Flaw = Document.Flaw

  /// The value to store for edited YAML, in the object's encoding. If the YAML omits `managedFields`, they are kept.
  ///
  /// Only types are checked, bypassing the API server's validation and admission. Nil if the data is unchanged.
  package func value(afterEdit text: Data) throws(Document.Flaw) -> Data? {
    var edited = try parseAndValidate(text)
    if edited["metadata"]?["managedFields"] == nil {
      edited["metadata"]?["managedFields"] = document["metadata"]?["managedFields"]
    }
    if edited.hasSameData(as: document) { return nil }
    switch encoding {
    case .protobuf(let envelope): return Data(try protobuf(of: edited, in: envelope))
    case .json: return Data(try typeChecked(edited).kubernetesJSON() + [UInt8(ascii: "\n")])
    case .cbor: return Data(try typeChecked(edited).resolved().sorted.cbor)
    }
  }

  private func parseAndValidate(_ text: Data) throws(Flaw) -> Document {
    let documents = try Document.all(inYAML: Array(text)).filter { $0.meaning != .null }
    guard let edited = documents.first, documents.count == 1, edited.members != nil else {
      throw Flaw("the text must be one object", at: documents.last?.place)
    }
    if let duplicate = edited.repeatedMember { throw Flaw("\(duplicate.name) is given twice", at: duplicate.place) }
    for path in [["apiVersion"], ["kind"], ["metadata", "name"], ["metadata", "namespace"]] {
      let old = path.reduce(Optional(document)) { $0?[$1] }
      let new = path.reduce(Optional(edited)) { $0?[$1] }
      if old?.bytes != new?.bytes {
        throw Flaw("\(path.joined(separator: ".")) can't be changed, because the key depends on it", at: new?.place)
      }
    }
    if edited.messageType == "core.v1.Secret", let plain = edited["stringData"] {
      throw Flaw("stringData is never stored; write the value in Base64 below data", at: plain.place)
    }
    return edited
  }

  private func protobuf(of edited: Document, in envelope: ProtobufFields) throws(Flaw) -> [UInt8] {
    var decoder = ProtobufDecoder(keepsOriginals: true)
    _ = decoder.object(in: envelope)  // Collects the stored bytes that the encoder cannot reproduce.
    var body = edited.sorted
    body["apiVersion"] = nil
    body["kind"] = nil
    let wire = try ProtobufEncoder(originals: decoder.originals ?? [:]).message(
      body.members ?? [], as: edited.messageType)
    return Self.mark
      + envelope.fields.flatMap { number, value in
        let isBody = number == 2
        return (isBody ? .bytes(wire[...]) : value).field(number)
      }
  }

  /// Type-checks the changed fields of a JSON or CBOR object. Fields in the schema make a round trip through protobuf,
  /// and the others are compared with the types of their old values.
  private func typeChecked(_ edited: Document) throws(Flaw) -> Document {
    let type = edited.messageType
    var result = edited
    for member in edited.members ?? [] {
      if let old = document[member.name], old.hasSameData(as: member.value) { continue }
      let isInSchema = type != KubernetesSchema.unknownKind || member.name == "metadata"
      guard isInSchema else {
        try document[member.name]?.checkTypes(of: member.value, path: member.name)
        continue
      }
      var decoder = ProtobufDecoder()
      let wire = try ProtobufEncoder(originals: [:]).message([member], as: type)
      result[member.name] = decoder.message(wire[...], as: type)?.first { $0.key == member.key }?.value
    }
    return result
  }
}

extension Document {
  fileprivate func hasSameData(as other: Document) -> Bool { sorted.cbor == other.sorted.cbor }

  /// Refuses a value of another type than before, such as the number 1.10 for the text "1.9".
  fileprivate func checkTypes(of new: Document, path: String) throws(Flaw) {
    if let old = typeName, let changed = new.typeName, old != changed {
      throw Flaw(
        "\(path) was \(old), and is now \(changed); if that is meant, remove the field and add it in a second edit",
        at: new.place)
    }
    for member in new.members ?? [] {
      try self[member.name]?.checkTypes(of: member.value, path: ProtobufEncoder.path(path, member.name))
    }
    guard let old = items, let new = new.items, old.count == new.count else { return }
    for index in old.indices { try old[index].checkTypes(of: new[index], path: "\(path)[\(index)]") }
  }

  private var typeName: String? {
    switch meaning {
    case .null: nil
    case .bool: "true or false"
    case .integer, .real: "a number"
    case .text: "a text"
    case .list: "a list"
    case .map: "a map"
    }
  }
}
