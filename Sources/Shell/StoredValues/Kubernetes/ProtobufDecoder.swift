import Documents
import Essentials
import ProtobufWire

/// Reads a protobuf message of Kubernetes into the data that the API server would send as JSON.
///
/// A field that ``KubernetesSchema`` doesn't know, as from a newer release, is named by its number.
/// ``StoredTraces`` must know every way in which this makes text that isn't stored.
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

  private typealias StoredField = (number: Int, value: ProtobufFields.Value)

  /// The bytes of such parts; nil if they aren't collected.
  private(set) var originals: [Original: [UInt8]]?
  /// Makes the object's managed fields null. They are often half of its bytes.
  var skipsManagers = false
  private var depth = 0
  private static let depthMax = 64

  init(keepsOriginals: Bool = false) { originals = keepsOriginals ? [:] : nil }

  /// Nil if the bytes aren't a message.
  mutating func message(_ wire: ArraySlice<UInt8>, as type: String) -> [Document.Member]? {
    message(wire, as: KubernetesSchema.index(of: type))
  }

  private mutating func message(_ wire: ArraySlice<UInt8>, as type: Int) -> [Document.Member]? {
    guard depth < Self.depthMax, var stored = ProtobufFields(wire)?.fields else { return nil }
    depth += 1
    defer { depth -= 1 }
    let isSorted = stored.indices.dropFirst().allSatisfy { stored[$0 - 1].number <= stored[$0].number }
    if !isSorted { stored.sort { $0.number < $1.number } }
    var members: [Document.Member] = []
    members.reserveCapacity(stored.count)
    var unread: [StoredField] = []
    var end = 0
    for field in KubernetesSchema.messages[type] {
      while end < stored.count, stored[end].number < field.number {
        unread.append(stored[end])
        end += 1
      }
      let start = end
      while end < stored.count, stored[end].number == field.number { end += 1 }
      if start == end {
        if field.isNullIfMissing { members.append(Document.Member(field.key, .null)) }
        continue
      }
      guard let value = value(of: field, from: stored[start..<end]) else {
        unread += stored[start..<end]
        continue
      }
      if field.shape == .inline {
        members += value.members ?? []
      } else if !field.omitsZero || !(start..<end).allSatisfy({ stored[$0].value.isZero }) {
        members.append(Document.Member(field.key, value))
      }
    }
    if !unread.isEmpty || end < stored.count { addUnknown(unread + stored[end...], of: type, to: &members) }
    return members
  }

  private mutating func addUnknown(_ fields: [StoredField], of type: Int, to members: inout [Document.Member]) {
    for (number, values) in Dictionary(grouping: fields, by: \.number).mapValues({ $0.map(\.value) }) {
      // An inline message has numbers of its own.
      var name = "\(number)"
      while members.contains(where: { $0.name == name }) { name += "'" }
      let value = Self.guess(values, depth: depth)
      originals?[Original("\(type) \(name)", value)] = values.flatMap { $0.field(number) }
      members.append(Document.Member(name.utf8, value))
    }
  }

  private mutating func value(of field: KubernetesSchema.Field, from values: ArraySlice<StoredField>) -> Document? {
    switch field.shape {
    case .single, .inline: return values.count == 1 ? value(values[values.startIndex].value, as: field.valueType) : nil
    case .list:
      if skipsManagers, depth == 2, field.name == "managedFields" {
        return values.allSatisfy { $0.value.bytes.flatMap(ProtobufFields.init) != nil } ? .null : nil
      }
      let items = values.compactMap { value($0.value, as: field.valueType) }
      return items.count == values.count ? .list(items) : nil
    case .map:
      let members = values.compactMap { entry -> Document.Member? in
        guard let pair = entry.value.bytes.flatMap(ProtobufFields.init), let key = pair[1]?.bytes else { return nil }
        return value(pair[2] ?? .bytes([]), as: field.valueType).map { Document.Member(Array(key), $0) }
      }
      return members.count == values.count ? .map(members) : nil
    }
  }

  private mutating func value(_ value: ProtobufFields.Value, as type: KubernetesSchema.ValueType) -> Document? {
    switch (type, value) {
    case (.bool, .number(let number)): .plain(number == 0 ? "false" : "true")
    case (.int32, .number(let number)): .plain("\(Int32(truncatingIfNeeded: number))")
    case (.int64, .number(let number)): .plain("\(Int64(bitPattern: number))")
    case (.string, .bytes(let bytes)): .text(bytes)
    case (.bytes, .bytes(let bytes)): .text(Data(bytes).base64EncodedData())
    case (.special(let form), .bytes(let wire)): special(wire, form)
    case (.message(let index), .bytes(let wire)): message(wire, as: index).map(Document.map)
    default: nil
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
