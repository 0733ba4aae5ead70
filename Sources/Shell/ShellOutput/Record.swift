/// Named fields for one JSON object.
public struct Record: ExpressibleByDictionaryLiteral, Sendable {
  private var fields: [(String, Records.Field)]

  public init(dictionaryLiteral fields: (String, Records.Field)...) { self.fields = fields }

  public static func + (first: consuming Record, second: Record) -> Record {
    first.fields += second.fields
    return first
  }

  public var json: [UInt8] {
    var out = ByteWriter()
    out.json { $0.fields(fields) }
    return out.bytes
  }

  public var jsonLine: [UInt8] { json + [UInt8(ascii: "\n")] }
}
