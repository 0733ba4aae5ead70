import EtcdAPI
import GoText
import JSONSyntax
import ProtobufWire

/// Encodes JSON as a protobuf message, like golang/protobuf's jsonpb in etcd's gateway. A field may have its JSON name
/// or its .proto name; unknown and null fields are ignored. 64-bit numbers may be quoted, bytes are Base64, and
/// enumerations are given by name or number. Errors use Go's wording, including its type names.
///
///     {"key":"Zm9v","limit":"2"}   ->   0a 03 66 6f 6f   18 02
struct MessageFromJSON {
  private var wire: [UInt8] = []

  /// - Parameter message: the message's full name.
  /// - Returns: the encoded message.
  static func encode(_ json: JSONValue, as message: String) throws(JSONError) -> [UInt8] {
    var encoder = MessageFromJSON()
    try encoder.appendFields(of: json, message)
    return encoder.wire
  }

  /// Encodes an object's fields in schema order, not JSON order. The order decides which error is reported first, and
  /// which alternative of a oneof wins.
  private mutating func appendFields(of json: JSONValue, _ message: String) throws(JSONError) {
    if case .null = json { return }
    guard case .object(let properties) = json else { throw JSONError(json, into: "map[string]json.RawMessage") }
    let pairs = properties.map { (String(decoding: $0.name.unescaped(), as: UTF8.self), $0.value) }
    let valuesByName = Dictionary(pairs, uniquingKeysWith: { _, later in later })
    for field in MessageSchema.etcd.messages[message]! {
      guard let value = valuesByName[field.jsonName] ?? valuesByName[field.name] else { continue }
      if case .null = value { continue }
      if field.isRepeated {
        guard case .array(let elements) = value else { throw JSONError(value, into: "[]json.RawMessage") }
        for element in elements { try self.appendField(field, element) }
      } else {
        try self.appendField(field, value)
      }
    }
  }

  private mutating func appendField(_ field: MessageSchema.Field, _ value: JSONValue) throws(JSONError) {
    switch field.kind {
    case .message(let name): appendLengthDelimited(field.number, try Self.encode(value, as: name))
    case .bytes: appendLengthDelimited(field.number, try Self.bytes(value))
    case .string: appendLengthDelimited(field.number, try Self.string(value))
    case .bool: appendVarint(field.number, try Self.bool(value) ? 1 : 0)
    case .int64: appendVarint(field.number, UInt64(bitPattern: try Self.integer(value, Int64.self, "int64")))
    case .uint64: appendVarint(field.number, try Self.integer(value, UInt64.self, "uint64"))
    case .uint32: appendVarint(field.number, UInt64(try Self.integer(value, UInt32.self, "uint32")))
    case .enumeration(let name):
      appendVarint(field.number, UInt64(bitPattern: Int64(try Self.enumeration(value, name))))
    }
  }

  // MARK: Values

  private static func bytes(_ value: JSONValue) throws(JSONError) -> [UInt8] {
    switch value {
    case .null: return []
    case .string(let text): return try text.unescaped().base64Decoded()
    case .array(let elements):
      var bytes: [UInt8] = []
      for element in elements { bytes.append(try integer(element, UInt8.self, "uint8")) }
      return bytes
    default: throw JSONError(value, into: "[]uint8")
    }
  }

  private static func string(_ value: JSONValue) throws(JSONError) -> [UInt8] {
    switch value {
    case .null: return []
    // Decoding and encoding replaces invalid UTF-8 by U+FFFD.
    case .string(let text): return Array(String(decoding: text.unescaped(), as: UTF8.self).utf8)
    default: throw JSONError(value, into: "string")
    }
  }

  private static func bool(_ value: JSONValue) throws(JSONError) -> Bool {
    switch value {
    case .null: return false
    case .bool(let bool): return bool
    default: throw JSONError(value, into: "bool")
    }
  }

  private static func integer<Number: FixedWidthInteger>(
    _ value: JSONValue, _: Number.Type, _ goType: String
  ) throws(JSONError) -> Number {
    switch value {
    case .null: return 0
    case .string(let text) where goType != "uint8":  // Numbers may be quoted, except the elements of a byte array.
      // Only the quotes are removed. The text between them is parsed as JSON again.
      let inner = try JSONScanner.singleValue(text)
      if case .string = inner { throw JSONError(inner, into: goType) }
      return try integer(inner, Number.self, goType)
    case .number(let digits):
      let text = String(decoding: digits, as: UTF8.self)
      if let number = Number(text) { return number }
      throw JSONError("json: cannot unmarshal number \(text) into Go value of type \(goType)")
    default: throw JSONError(value, into: goType)
    }
  }

  private static func enumeration(_ value: JSONValue, _ name: String) throws(JSONError) -> Int32 {
    guard case .string(let text) = value else { return try integer(value, Int32.self, "protoreflect.EnumNumber") }
    let wanted = String(decoding: text, as: UTF8.self)
    if let known = MessageSchema.etcd.enumerations[name]!.first(where: { $0.value == wanted }) {
      return Int32(known.key)
    }
    throw JSONError("unknown value \(GoValue.quoted("\"\(wanted)\"")) for enum \(name)")
  }

  // MARK: Protobuf's encoding

  private mutating func appendLengthDelimited(_ number: Int, _ bytes: [UInt8]) {
    wire += ProtobufFields.Value.bytes(bytes[...]).field(number)
  }

  private mutating func appendVarint(_ number: Int, _ value: UInt64) {
    wire += ProtobufFields.Value.number(value).field(number)
  }
}
