import Documents
import Essentials
import EtcdAPI
import GoText

extension OutputFormat {
  /// True if `text` is what `get KEY` prints in this format, whatever the value. `simple` stands for `--hex` here.
  package func isRecord(_ text: Data, of key: Data) -> Bool {
    switch self {
    case .simple:
      var firstLine = ByteWriter()
      firstLine.hexEscaped(key)
      firstLine.newline()
      return text.starts(with: firstLine.bytes)
    case .fields: return text.contains("\n\"Key\" : \(GoValue.quoted(key))\n\"CreateRevision\" : ".utf8)
    case .json:
      guard let response = try? Document(json: Array(text)), response["header"] != nil else { return false }
      return response["kvs"]?.items?.first?["key"]?.string == key.base64EncodedString()
    case .protobuf: return (try? RangeResponse(serializedBytes: Array(text)))?.kvs.first?.key == key
    case .table: return text.starts(with: "+-".utf8) && text.contains(Array(" ".utf8) + key + " |".utf8)
    case .ndjson:
      guard let record = try? Document(json: Array(text)), record["mod_revision"] != nil else { return false }
      return record["key"]?.bytes == Array(key) || record["key_base64"]?.string == key.base64EncodedString()
    case .yaml:
      let valueCount = 3  // A map, a key and a value.
      let members = (try? Document.all(inYAML: Array(text), valueLimit: valueCount))?.first?.members
      return members?.map(\.key) == [Array(key)] && members?[0].value.bytes != nil
    }
  }
}
