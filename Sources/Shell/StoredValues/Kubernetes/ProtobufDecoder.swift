import Documents
import Essentials
import ProtobufWire

/// Reads a protobuf message of Kubernetes into the data that the API server would send as JSON.
///
/// A field that ``KubernetesSchema`` doesn't know, as from a newer release, is named by its number.
/// If decoding gains a new way to produce text that is not in the stored bytes, update ``StoredTraces``.
struct ProtobufDecoder {
  /// Identifies a part of a message that can't be re-encoded exactly from its decoded value: an unknown field, or
  /// embedded JSON, which controllers compare byte for byte.
  struct Original: Hashable {
    private let name: String
    private let data: [UInt8]

    init(_ name: String, _ value: Document) {
      self.name = name
      data = value.sorted.cbor
    }
  }

  private typealias Bytes = UnsafeProtobufField.Bytes

  /// The stored bytes of each ``Original``, for ``ProtobufEncoder``; nil if they aren't collected.
  private(set) var originals: [Original: [UInt8]]?
  /// Leaves out the object's managed fields. They are often half of its bytes.
  var skipsManagedFields = false
  private let messages: [[KubernetesSchema.Field]]
  /// The fields of the messages that are being read, from the outermost on. One stack saves an allocation per message.
  private var fieldStack: [UnsafeProtobufField] = []
  private var depth = 0
  private static let depthMax = 64

  init(keepsOriginals: Bool = false, messages: [[KubernetesSchema.Field]] = KubernetesSchema.messages) {
    originals = keepsOriginals ? [:] : nil
    self.messages = messages
  }

  /// Decodes the fields of a message. Returns nil if the bytes aren't valid protobuf.
  mutating func message(_ wire: ArraySlice<UInt8>, as type: String) -> [Document.Member]? {
    fieldStack.reserveCapacity(64)
    return wire.withUnsafeBufferPointer { message($0, as: KubernetesSchema.index(of: type)) }
  }

  /// Pushes a message's fields onto ``fieldStack``, and calls `body` with their positions. Nil for invalid bytes.
  private mutating func withFields<Result>(of wire: Bytes, _ body: (inout Self, Range<Int>) -> Result?) -> Result? {
    let start = fieldStack.count
    defer { fieldStack.removeLast(fieldStack.count - start) }
    var rest = wire[...]
    while !rest.isEmpty {
      guard let field = UnsafeProtobufField(from: &rest) else { return nil }
      fieldStack.append(field)
    }
    return body(&self, start..<fieldStack.count)
  }

  private func lastValue(ofField number: Int, in positions: Range<Int>) -> UnsafeProtobufField.Value? {
    positions.last { fieldStack[$0].number == number }.map { fieldStack[$0].value }
  }

  private mutating func message(_ wire: Bytes, as type: Int) -> [Document.Member]? {
    guard depth < Self.depthMax else { return nil }
    depth += 1
    defer { depth -= 1 }
    return withFields(of: wire) { $0.members(at: $1, as: type) }
  }

  /// Walks the wire fields and the schema together, by field number. Fields that don't fit the schema count as unknown.
  private mutating func members(at positions: Range<Int>, as type: Int) -> [Document.Member] {
    let isSorted = positions.dropFirst().allSatisfy { fieldStack[$0 - 1].number <= fieldStack[$0].number }
    if !isSorted { fieldStack[positions].sort { $0.number < $1.number } }
    var members: [Document.Member] = []
    members.reserveCapacity(positions.count)
    var unknown: [UnsafeProtobufField] = []
    var end = positions.lowerBound  // The first wire field that has not been handled yet.
    let fields = messages[type]
    for index in fields.indices {
      let layout = fields[index].layout
      while end < positions.upperBound, fieldStack[end].number < layout.number {
        unknown.append(fieldStack[end])
        end += 1
      }
      let start = end
      while end < positions.upperBound, fieldStack[end].number == layout.number { end += 1 }
      if start == end {
        if layout.isNullIfMissing { members.append(Document.Member(fields[index].key, .null)) }
        continue
      }
      let isSkippable = skipsManagedFields && depth == 2 && layout.isManagedFields  // In the top-level metadata.
      // Skip only well-formed entries. Malformed ones must still appear, as an unknown field.
      if isSkippable, (start..<end).allSatisfy({ isMessage(fieldStack[$0].value) }) { continue }
      guard let value = value(at: start..<end, with: layout) else {
        unknown += fieldStack[start..<end]
        continue
      }
      if layout.shape == .inline {
        members += value.members ?? []
      } else {
        let isOmitted = layout.omitsZero && (start..<end).allSatisfy { fieldStack[$0].value.isZero }
        if !isOmitted { members.append(Document.Member(fields[index].key, value)) }
      }
    }
    if end < positions.upperBound { unknown += fieldStack[end...] }
    if !unknown.isEmpty { addUnknown(unknown, of: type, to: &members) }
    return members
  }

  private mutating func addUnknown(_ fields: [UnsafeProtobufField], of type: Int, to members: inout [Document.Member]) {
    for (number, group) in Dictionary(grouping: fields, by: \.number) {
      let values = group.map { ProtobufFields.Value($0.value, keep: ArraySlice.init) }
      // An inlined message may have an unknown field with the same number, so make the name unique.
      var name = "\(number)"
      while members.contains(where: { $0.name == name }) { name += "'" }
      let value = Self.guess(values, depth: depth)
      originals?[Original("\(type) \(name)", value)] = values.flatMap { $0.field(number) }
      members.append(Document.Member(name.utf8, value))
    }
  }

  private mutating func value(at positions: Range<Int>, with layout: KubernetesSchema.Layout) -> Document? {
    switch layout.shape {
    case .single, .inline:
      return positions.count == 1 ? value(fieldStack[positions.lowerBound].value, as: layout.valueType) : nil
    case .list:
      let items = positions.compactMap { value(fieldStack[$0].value, as: layout.valueType) }
      return items.count == positions.count ? .list(items) : nil
    case .map:
      let members = positions.compactMap { mapEntry(fieldStack[$0].value, as: layout.valueType) }
      return members.count == positions.count ? .map(members) : nil
    }
  }

  private mutating func isMessage(_ value: UnsafeProtobufField.Value) -> Bool {
    guard let wire = value.bytes else { return false }
    return withFields(of: wire) { _, _ in true } ?? false
  }

  private mutating func mapEntry(
    _ entry: UnsafeProtobufField.Value, as type: KubernetesSchema.ValueType
  ) -> Document.Member? {
    guard let wire = entry.bytes else { return nil }  // A message with the key in field 1 and the value in field 2.
    return withFields(of: wire) { decoder, pair in
      guard let key = decoder.lastValue(ofField: 1, in: pair)?.bytes else { return nil }
      let value = decoder.lastValue(ofField: 2, in: pair) ?? .bytes(Bytes(start: nil, count: 0))
      return decoder.value(value, as: type).map { Document.Member(Array(key), $0) }
    }
  }

  private mutating func value(_ value: UnsafeProtobufField.Value, as type: KubernetesSchema.ValueType) -> Document? {
    switch (type, value) {
    case (.bool, .number(let number)): .plain(number == 0 ? "false" : "true")
    case (.int32, .number(let number)): .plain(String(Int32(truncatingIfNeeded: number)))
    case (.int64, .number(let number)): .plain(String(Int64(bitPattern: number)))
    case (.string, .bytes(let bytes)): .text(Array(bytes))
    case (.bytes, .bytes(let bytes)): .text(Array(Data(bytes).base64EncodedData()))
    case (.special(let form), .bytes(let wire)): withFields(of: wire) { $0.special(form, at: $1, from: wire) }
    case (.message(let index), .bytes(let wire)): message(wire, as: index).map(Document.map)
    default: nil
    }
  }

  private mutating func special(_ form: SpecialForm, at positions: Range<Int>, from wire: Bytes) -> Document? {
    func integer(_ field: Int) -> Int64 {
      if case .number(let number) = lastValue(ofField: field, in: positions) { Int64(bitPattern: number) } else { 0 }
    }
    func bytes(_ field: Int) -> [UInt8] { lastValue(ofField: field, in: positions)?.bytes.map(Array.init) ?? [] }
    switch form {
    case .time, .microTime:
      if wire.isEmpty { return .null }
      let time = KubernetesTime(seconds: integer(1), nanoseconds: integer(2))
      return time.text(withMicroseconds: form == .microTime).map { .text($0) }
    case .quantity: return .text(bytes(1))
    case .intOrString: return integer(1) == 0 ? .plain("\(integer(2))") : .text(bytes(3))  // Field 1 is the type tag.
    case .strings: return .list(fieldStack[positions].compactMap(\.value.bytes).map { .text($0) })
    case .embedded:
      let raw = bytes(1)
      if raw.isEmpty { return .null }
      let value = (try? Document(json: raw)) ?? Document(cbor: raw[...]) ?? .text(raw)
      originals?[Original("", value)] = Array(wire)  // Embedded JSON has no name: its data alone identifies it.
      return value
    }
  }

  /// Decodes a field of unknown type. Bytes count as text, unless they have control characters and parse as a message.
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

extension UnsafeProtobufField.Value {
  fileprivate var bytes: UnsafeProtobufField.Bytes? { if case .bytes(let bytes) = self { bytes } else { nil } }
  fileprivate var isZero: Bool { if case .number(0) = self { true } else { bytes?.isEmpty == true } }
}
