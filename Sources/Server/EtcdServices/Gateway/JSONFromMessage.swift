import Essentials
import EtcdAPI
import GoText
import ProtobufWire

/// Encodes a protobuf message as JSON like etcd's gateway: without spaces, fields ordered by number with their .proto
/// names, absent fields omitted, 64-bit numbers as strings, bytes as Base64, enumerations by name.
///
///     0a 02 18 07   20 01   ->   {"header":{"revision":"7"},"count":"1"}
struct JSONFromMessage {
  private(set) var text: [UInt8] = []

  /// - Parameters:
  ///   - message: the message's full name.
  ///   - isStreamed: whether to wrap the message as a line of a stream.
  static func text(of wire: [UInt8], as message: String, isStreamed: Bool = false, expectedSize: Int = 0) -> [UInt8] {
    var writer = JSONFromMessage()
    writer.text.reserveCapacity(expectedSize)
    if isStreamed { writer.append("{\"result\":") }
    writer.appendMessage(wire[...], message)
    if isStreamed { writer.append("}\n") }
    return writer.text
  }

  mutating func append(_ string: String) {
    text += string.utf8
  }

  mutating func appendMessage(_ wire: ArraySlice<UInt8>, _ name: String) {
    let fields = MessageSchema.etcd.messages[name]!
    guard let message = ProtobufFields(wire) else { preconditionFailure("a response is not a message") }
    append("{")
    var separator = ""
    for field in fields {
      let values = field.values(in: message)
      if values.isEmpty { continue }
      append("\(separator)\"\(field.name)\":")
      separator = ","
      if field.isRepeated {
        append("[")
        for (index, element) in values.enumerated() {
          if index > 0 { append(",") }
          appendValue(element, field.kind)
        }
        append("]")
      } else {
        appendValue(values.last!, field.kind)  // If a singular field occurs more than once, the last value counts.
      }
    }
    append("}")
  }

  private mutating func appendValue(_ value: ProtobufFields.Value, _ kind: MessageSchema.Kind) {
    switch (kind, value) {
    case (.message(let name), .bytes(let wire)): appendMessage(wire, name)
    case (.bytes, .bytes(let bytes)):
      append("\"")
      text += Data(bytes).base64EncodedData()
      append("\"")
    case (.string, .bytes(let bytes)): append(GoValue.json(String(decoding: bytes, as: UTF8.self)))
    case (.bool, .number(let number)): append(number == 0 ? "false" : "true")
    case (.int64, .number(let number)): append("\"\(Int64(bitPattern: number))\"")
    case (.uint64, .number(let number)): append("\"\(number)\"")
    case (.uint32, .number(let number)): append("\(UInt32(truncatingIfNeeded: number))")
    case (.enumeration(let name), .number(let number)):
      let number = Int(truncatingIfNeeded: number)
      if let caseName = MessageSchema.etcd.enumerations[name]![number] {
        append("\"\(caseName)\"")
      } else {
        append("\(number)")
      }
    default: preconditionFailure("a response doesn't match its own type")
    }
  }
}

/// Estimates of what it takes to convert a large message.
struct ConversionCost {
  let textSize: Int
  /// The memory for the parsed fields, the text, and the buffer that sends it.
  let memory: Int

  init(of message: [UInt8], copiesMessage: Bool) {
    var keyCount = 0  // Nearly every field of a large message is a key or an event.
    message.withUnsafeBufferPointer { buffer in
      var rest = buffer[...]
      while !rest.isEmpty, UnsafeProtobufField(from: &rest) != nil { keyCount += 1 }
    }
    // Base64 adds a third, and each key has the names of its fields.
    textSize = message.count / 3 * 4 + 120 * keyCount + 1024
    let bufferSize = 1 << (Int.bitWidth - textSize.leadingZeroBitCount)  // A `ByteBuffer` has a power of two.
    memory = (copiesMessage ? message.count : 0) + 150 * keyCount + textSize + bufferSize
  }
}
