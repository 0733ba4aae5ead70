import Documents
import Essentials
import GoText
import ProtobufWire

/// Writes data as a protobuf message of Kubernetes, and refuses what the API server couldn't read back as that data.
struct ProtobufEncoder {
  typealias Flaw = Document.Flaw

  /// The stored bytes of the unknown fields and embedded JSON before the edit. They are reused for unchanged values.
  let originals: [ProtobufDecoder.Original: [UInt8]]

  /// - Parameter path: names the message in errors: `spec.template`.
  func message(_ members: [Document.Member], as type: String, path: String = "") throws(Flaw) -> [UInt8] {
    var rest = members
    let wire = try encodeAndRemove(type, from: &rest, path)
    guard let unknown = rest.first else { return wire }
    let name = Self.path(path, unknown.name)
    if let first = unknown.name.first, first.isNumber {  // The decoder names unknown fields by their numbers.
      throw Flaw("the type of \(name) is unknown here, so it can only be kept or removed", at: unknown.place)
    }
    let owner = type == KubernetesSchema.unknownKind ? "this kind" : type
    throw Flaw("\(name) is not a known field of \(owner)", at: unknown.place)
  }

  /// Encodes the members that belong to a message type, and removes them from `members`.
  private func encodeAndRemove(_ type: String, from members: inout [Document.Member], _ path: String) throws(Flaw)
    -> [UInt8]
  {
    var wire: [UInt8] = []
    for field in KubernetesSchema.fields(of: type) {
      if field.layout.shape == .inline {
        let inner = try encodeAndRemove(field.type, from: &members, path)
        if !inner.isEmpty { wire += ProtobufFields.Value.bytes(inner[...]).field(field.layout.number) }
      } else if let index = members.firstIndex(where: { $0.key.elementsEqual(field.name.utf8) }) {
        let values = try values(of: field, from: members.remove(at: index).value, Self.path(path, field.name))
        wire += values.flatMap { $0.field(field.layout.number) }
      }
    }
    var remaining: [Document.Member] = []  // An unchanged unknown field gets its stored bytes back. Others remain.
    for member in members {
      let unknownField = ProtobufDecoder.Original("\(KubernetesSchema.index(of: type)) \(member.name)", member.value)
      if let original = originals[unknownField] { wire += original } else { remaining.append(member) }
    }
    members = remaining
    return wire
  }

  private func values(
    of field: KubernetesSchema.Field, from document: Document, _ path: String
  ) throws(Flaw) -> [ProtobufFields.Value] {
    if document.meaning == .null { return [] }
    switch field.layout.shape {
    case .single, .inline: return [try value(document, as: field.type, path)]
    case .list:
      guard let items = document.items else { throw typeMismatch(document, path, "a list") }
      return try items.enumerated().map { index, item throws(Flaw) in
        try value(item, as: field.type, "\(path)[\(index)]")
      }
    case .map:
      guard let members = document.members else { throw typeMismatch(document, path, "a map") }
      return try members.map { member throws(Flaw) in
        let value = try value(member.value, as: field.type, Self.path(path, member.name))
        return Self.nestedMessage([1: .bytes(member.key[...]), 2: value])
      }
    }
  }

  private func value(_ document: Document, as type: String, _ path: String) throws(Flaw) -> ProtobufFields.Value {
    // Accept any scalar as a string, even an unquoted number, because the schema gives the type.
    let text = document.meaning == .null ? nil : document.bytes
    switch type {
    case "string":
      guard let text else { throw typeMismatch(document, path, "a text; an empty one is \"\"") }
      return .bytes(text[...])
    case "bytes":
      guard let base64 = text?.filter({ $0 != UInt8(ascii: "\n") }), let bytes = Data(base64Encoded: Data(base64)),
        bytes.base64EncodedString().utf8.count == base64.count  // Rejects surplus characters, such as extra padding.
      else { throw typeMismatch(document, path, "Base64") }
      return .bytes(Array(bytes)[...])
    case "bool":
      guard case .bool(let isTrue) = document.meaning else { throw typeMismatch(document, path, "true or false") }
      return .number(isTrue ? 1 : 0)
    case "int32", "int64":
      guard case .integer(let number) = document.meaning, type == "int64" || Int32(exactly: number) != nil else {
        throw typeMismatch(document, path, "a whole number of \(type.suffix(2)) bits, without quotes")
      }
      return .number(UInt64(bitPattern: number))
    default:
      if let form = SpecialForm(type) { return try special(document, form, path) }
      guard let members = document.members else { throw typeMismatch(document, path, "a map") }
      return .bytes(try message(members, as: type, path: path)[...])
    }
  }

  private func special(_ document: Document, _ form: SpecialForm, _ path: String) throws(Flaw) -> ProtobufFields.Value {
    switch form {
    case .time, .microTime:  // The year must have four digits, and the time be in whole seconds or microseconds.
      if document.meaning == .null { return .bytes([]) }
      guard let time = document.string.flatMap(KubernetesTime.init), time.text(withMicroseconds: true) != nil,
        time.nanoseconds % (form == .time ? 1_000_000_000 : 1000) == 0
      else {
        throw typeMismatch(document, path, "a time such as 2024-05-17T09:30:00\(form == .time ? "" : ".000000")Z")
      }
      return Self.nestedMessage([1: .number(UInt64(bitPattern: time.seconds)), 2: .number(UInt64(time.nanoseconds))])
    case .quantity:
      guard let text = document.string,
        text.wholeMatch(of: /[-+]?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?/) != nil
      else { throw typeMismatch(document, path, "a quantity such as 500m or 2Gi") }
      return Self.nestedMessage([1: .bytes(Array(text.utf8)[...])])
    case .intOrString:  // Field 1 selects between the integer in field 2 and the string in field 3.
      if case .integer = document.meaning {
        return Self.nestedMessage([1: .number(0), 2: try value(document, as: "int32", path), 3: .bytes([])])
      }
      // Reject a quoted number. It is not a valid name or percentage, so the API server would refuse later updates.
      guard document.meaning == .text, let text = document.string, Int(text) == nil else {
        throw typeMismatch(document, path, "a whole number without quotes, a name or a percentage")
      }
      return Self.nestedMessage([1: .number(1), 2: .number(0), 3: .bytes(Array(text.utf8)[...])])
    case .strings:
      guard let items = document.items else { throw typeMismatch(document, path, "a list") }
      return .bytes(
        try items.map { item throws(Flaw) in try value(item, as: "string", path).field(1) }.flatMap(\.self)[...])
    case .embedded:
      if let original = originals[ProtobufDecoder.Original("", document)] { return .bytes(original[...]) }
      guard document.members != nil else { throw typeMismatch(document, path, "a map") }
      return Self.nestedMessage([1: .bytes(try document.kubernetesJSON()[...])])
    }
  }

  private static func nestedMessage(_ fields: KeyValuePairs<Int, ProtobufFields.Value>) -> ProtobufFields.Value {
    .bytes(fields.flatMap { $0.value.field($0.key) }[...])
  }

  static func path(_ parent: String, _ name: String) -> String { parent.isEmpty ? name : "\(parent).\(name)" }

  private func typeMismatch(_ document: Document, _ path: String, _ wanted: String) -> Flaw {
    Flaw("\(path) takes \(wanted)", at: document.place)
  }
}

extension Document {
  /// JSON as Go writes it, with the meaning that kubectl gives to words such as `yes` and `0644`.
  func kubernetesJSON() throws(Flaw) -> [UInt8] { Array(try resolved().sorted.json(quote: GoValue.json).utf8) }

  /// The same data with only scalars that JSON has.
  func resolved() throws(Flaw) -> Document {
    switch meaning {
    case .null: return .null
    case .bool(let isTrue): return .plain("\(isTrue)")
    case .integer(let number): return .plain("\(number)")
    case .real(let real):
      guard real.isFinite else { throw Flaw("JSON has no number \(string ?? "")", at: place) }
      let isSpelledAsJSON = try json() == string
      return isSpelledAsJSON ? self : .plain("\(real)")
    case .text: return Document(.text(bytes ?? []), at: place)
    case .list: return .list(try (items ?? []).map { item throws(Flaw) in try item.resolved() })
    case .map:
      return .map(try (members ?? []).map { member throws(Flaw) in Member(member.key, try member.value.resolved()) })
    }
  }
}
