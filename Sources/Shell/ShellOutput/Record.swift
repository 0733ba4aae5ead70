/// Named fields for one line of JSON.
public struct Record: ExpressibleByDictionaryLiteral {
  private let records: Records

  public init(dictionaryLiteral fields: (String, Records.Field)...) {
    records = Records(fields.map(\.0), rows: [fields.map(\.1)])
  }

  public var jsonLine: [UInt8] {
    var out = ByteWriter()
    NDJSONForm().write(.records(records), to: &out)
    return out.bytes
  }
}
