import Documents
import Essentials
import ProtobufWire

/// Reads a protobuf message of Kubernetes into the data that the API server would send as JSON.
///
/// A field that ``KubernetesSchema`` doesn't know, as from a newer release, is named by its number.
struct ProtobufDecoder {
  /// A part of a message whose bytes don't follow from its data: an unknown field, or embedded JSON, which controllers
  /// compare byte for byte.
  struct Original: Hashable {
    private let name: String
    private let data: [UInt8]

    init(_ name: String, _ value: Document) {
      self.name = name
      data = value.sorted.cbor
    }
  }

  /// The bytes of such parts; nil if they aren't collected.
  private(set) var originals: [Original: [UInt8]]?
  private var depth = 0
  private static let depthMax = 64

  init(keepsOriginals: Bool = false) { originals = keepsOriginals ? [:] : nil }

  /// Nil if the bytes aren't a message.
  mutating func message(_ wire: ArraySlice<UInt8>, as type: String) -> [Document.Member]? {
    guard depth < Self.depthMax, let message = ProtobufFields(wire) else { return nil }
    depth += 1
    defer { depth -= 1 }
    var unread = Dictionary(grouping: message.fields, by: \.number).mapValues { $0.map(\.value) }
    var members: [Document.Member] = []
    for field in KubernetesSchema.fields(of: type) {
      guard let values = unread[field.number] else {
        if field.isNullIfMissing { members.append(Document.Member(field.name.utf8, .null)) }
        continue
      }
      guard let value = value(of: field, from: values) else { continue }
      unread[field.number] = nil
      if field.shape == .inline {
        members += value.members ?? []
      } else if !field.omitsZero || !values.allSatisfy(\.isZero) {
        members.append(Document.Member(field.name.utf8, value))
      }
    }
    for (number, values) in unread {
      // An inline message has numbers of its own.
      var name = "\(number)"
      while members.contains(where: { $0.name == name }) { name += "'" }
      let value = Self.guess(values, depth: depth)
      originals?[Original("\(type) \(name)", value)] = values.flatMap { $0.field(number) }
      members.append(Document.Member(name.utf8, value))
    }
    return members
  }

  private mutating func value(of field: KubernetesSchema.Field, from values: [ProtobufFields.Value]) -> Document? {
    switch field.shape {
    case .single, .inline: return values.count == 1 ? value(values[0], as: field.type) : nil
    case .list:
      let items = values.compactMap { value($0, as: field.type) }
      return items.count == values.count ? .list(items) : nil
    case .map:
      let members = values.compactMap { entry -> Document.Member? in
        guard let pair = entry.bytes.flatMap(ProtobufFields.init), let key = pair[1]?.bytes else { return nil }
        return value(pair[2] ?? .bytes([]), as: field.type).map { Document.Member(key, $0) }
      }
      return members.count == values.count ? .map(members) : nil
    }
  }

  private mutating func value(_ value: ProtobufFields.Value, as type: String) -> Document? {
    switch (type, value) {
    case ("bool", .number(let number)): .plain(number == 0 ? "false" : "true")
    case ("int32", .number(let number)): .plain("\(Int32(truncatingIfNeeded: number))")
    case ("int64", .number(let number)): .plain("\(Int64(bitPattern: number))")
    case ("string", .bytes(let bytes)): .text(bytes)
    case ("bytes", .bytes(let bytes)): .text(Data(bytes).base64EncodedString().utf8)
    case ("bool", _), ("int32", _), ("int64", _), (_, .number), (_, .fixed): nil
    case (_, .bytes(let wire)):
      if let form = SpecialForm(type) { special(wire, form) } else { message(wire, as: type).map(Document.map) }
    }
  }

  private mutating func special(_ wire: ArraySlice<UInt8>, _ form: SpecialForm) -> Document? {
    guard let message = ProtobufFields(wire) else { return nil }
    func integer(_ number: Int) -> Int64 { Int64(bitPattern: message[number]?.number ?? 0) }
    switch form {
    case .time, .microTime:
      if wire.isEmpty { return .null }
      let time = KubernetesTime(seconds: integer(1), nanoseconds: integer(2))
      return time.text(withMicroseconds: form == .microTime).map { .text($0.utf8) }
    case .quantity: return .text(message[1]?.bytes ?? [])
    case .intOrString: return integer(1) == 0 ? .plain("\(integer(2))") : .text(message[3]?.bytes ?? [])
    case .strings: return .list(message.fields.compactMap(\.value.bytes).map { .text($0) })
    case .embedded:
      guard let raw = message[1]?.bytes, !raw.isEmpty else { return .null }
      let value = (try? Document(json: Array(raw))) ?? Document(cbor: raw) ?? .text(raw)
      originals?[Original("", value)] = Array(wire)
      return value
    }
  }

  /// Shows a field of unknown type as a number, a text or a message, whichever fits.
  private static func guess(_ values: [ProtobufFields.Value], depth: Int) -> Document {
    guard values.count == 1 else { return .list(values.map { guess([$0], depth: depth) }) }
    switch values[0] {
    case .number(let number), .fixed(let number, _): return .plain("\(Int64(bitPattern: number))")
    case .bytes(let bytes):
      guard depth < depthMax, bytes.contains(where: { $0 < 0x20 && $0 != 0x0a }), let message = ProtobufFields(bytes)
      else { return .text(bytes) }
      return .map(
        Dictionary(grouping: message.fields, by: \.number).map { number, fields in
          Document.Member("\(number)".utf8, guess(fields.map(\.value), depth: depth + 1))
        })
    }
  }
}
