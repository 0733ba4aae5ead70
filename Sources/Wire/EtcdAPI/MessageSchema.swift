import ProtobufWire

/// The fields of etcd's messages by name, to convert messages to and from JSON without knowing their type. The
/// generated types don't expose their field names.
///
///     "etcdserverpb.LeaseGrantRequest" -> fields TTL = 1 int64, ID = 2 int64
///     "etcdserverpb.AlarmType"         -> names  0 NONE, 1 NOSPACE, 2 CORRUPT
public struct MessageSchema: Sendable {
  public indirect enum Kind: Sendable, Equatable {
    case bytes, string, bool, int64, uint64, uint32
    case message(String)
    case enumeration(String)
  }

  public struct Field: Sendable, Equatable {
    public var number: Int
    /// The name in the .proto file: `range_end`.
    public var name: String
    /// The name in protobuf's JSON: `rangeEnd`.
    public var jsonName: String
    public var kind: Kind
    public var isRepeated: Bool
  }

  /// The fields of each message by its full name, in order of their numbers.
  public let messages: [String: [Field]]
  /// The value names of each enumeration by its full name.
  public let enumerations: [String: [Int: String]]

  public static let etcd = MessageSchema(list: fieldList)

  /// Parses the output of `Protos/list-fields`: a heading `message NAME` or `enum NAME`, followed by lines `NUMBER NAME
  /// KIND [repeated]`. For messages and enumerations, the kind has two words.
  public init(list: String) {
    var messages: [String: [Field]] = [:]
    var enumerations: [String: [Int: String]] = [:]
    var heading = ""
    for line in list.split(separator: "\n") {
      let words = line.split(separator: " ").map(String.init)
      if words[0] == "message" {
        heading = words[1]
        messages[heading] = []
      } else if words[0] == "enum" {
        heading = words[1]
        enumerations[heading] = [:]
      } else if messages[heading] != nil {
        messages[heading]!.append(Field(words))
      } else {
        enumerations[heading]![Int(words[0])!] = words[1]
      }
    }
    self.messages = messages
    self.enumerations = enumerations
  }
}

extension MessageSchema.Field {
  /// All values that a message has for this field, in their order. Packed lists of numbers are expanded.
  package func values(in message: ProtobufFields) -> [ProtobufFields.Value] {
    let values = message.fields.compactMap { $0.number == number ? $0.value : nil }
    switch kind {
    case .bytes, .string, .message: return values
    case .bool, .int64, .uint64, .uint32, .enumeration: return isRepeated ? values.flatMap(\.unpacked) : values
    }
  }

  /// Parses the words of a line `NUMBER NAME KIND [repeated]`.
  fileprivate init(_ words: [String]) {
    let name = words[1]
    let kind: MessageSchema.Kind =
      switch words[2] {
      case "bytes": .bytes
      case "string": .string
      case "bool": .bool
      case "int64": .int64
      case "uint64": .uint64
      case "uint32": .uint32
      case "message": .message(words[3])
      case "enum": .enumeration(words[3])
      default: preconditionFailure("\(name) has an unknown kind")
      }
    let parts = name.split(separator: "_", omittingEmptySubsequences: false)
    let jsonName = parts.dropFirst().reduce(String(parts[0])) { $0 + $1.prefix(1).uppercased() + $1.dropFirst() }
    self.init(number: Int(words[0])!, name: name, jsonName: jsonName, kind: kind, isRepeated: words.last == "repeated")
  }
}
