import Essentials
import GoText
import ShellLanguage

/// Rows of named fields, for data that has no message in etcd's API. The names become headings or JSON keys.
///
///     names  node    match index      -w json   [{"node":"node-1","match_index":57}]
///     row    node-1  57               -w table  | NODE | MATCH INDEX | …
public struct Records: Sendable, Equatable {
  public enum Field: Sendable, Equatable {
    case text(String)
    /// Text that a terminal shows in red.
    case problem(String)
    /// Text that a terminal shows in yellow.
    case warning(String)
    case number(UInt64)
    /// With one decimal place.
    case decimal(Double)
    /// A size in bytes.
    case size(Int64)
    case flag(Bool)
    case key(Data)
    case keys([Data])
    case texts([String])
    /// Nested rows, which only JSON shows.
    case records(Records)
    /// Unknown or meaningless in this row; left out of JSON.
    case nothing

    public static func number(_ value: UInt64?) -> Field { value.map { .number($0) } ?? .nothing }

    /// A number that cannot be negative.
    public static func count(_ value: some BinaryInteger) -> Field { .number(UInt64(clamping: value)) }

    private static let keysShown = 3

    var style: String {
      switch self {
      case .problem: TerminalStyle.bad
      case .warning: TerminalStyle.warning
      default: ""
      }
    }

    /// - Parameter terminal: set if the output is for a person.
    func text(on terminal: TerminalStyle? = nil) -> String {
      func written(_ key: Data) -> String { terminal == nil ? Quoting.pastable(key) : Quoting.name(key) }
      return switch self {
      case .text(let text), .problem(let text), .warning(let text): text
      case .number(let number): "\(number)"
      case .decimal(let number): ShellOutput.decimal(number, places: 1)
      case .size(let bytes): sizeText(bytes)
      case .flag(let isSet): isSet ? "yes" : "no"
      case .key(let key): written(key)
      case .keys(let keys):
        keys.prefix(Self.keysShown).map(written).joined(separator: " ")
          + (keys.count > Self.keysShown ? " … \(keys.count) in all" : "")
      case .texts(let texts): texts.joined(separator: ", ")
      case .records, .nothing: ""
      }
    }
  }

  public var names: [String]
  public var rows: [[Field]] = []
  /// True for a single record rather than a list. JSON writes it as an object instead of an array.
  private(set) var isSingle = false
  private(set) var layout = TableLayout()

  public init(_ names: [String], rows: [[Field]] = []) {
    self.names = names
    self.rows = rows
  }

  public init(single fields: KeyValuePairs<String, Field>) {
    self.init(fields.map(\.key), rows: [fields.map(\.value)])
    isSingle = true
  }

  package func laidOut(_ layout: TableLayout) -> Records {
    var records = self
    records.layout = layout
    return records
  }
}

extension JSONObject {
  mutating func fields(_ row: [Records.Field], of records: Records) { fields(zip(records.names, row)) }

  mutating func fields(_ fields: some Sequence<(String, Records.Field)>) {
    for (name, field) in fields {
      // Convert the name to snake case. That is needless if all bytes are "a" or above: no spaces and no capitals.
      let isJSONName = name.utf8.allSatisfy { $0 >= UInt8(ascii: "a") }
      let name = isJSONName ? name : name.lowercased().split(separator: " ").joined(separator: "_")
      switch field {
      case .text(let text), .problem(let text), .warning(let text): string(name, text)
      case .number, .decimal: literal(name, field.text())
      case .size(let bytes): number(name, bytes)
      case .flag(let isSet): bool(name, isSet)
      case .key(let key): text(name, key)
      case .keys(let keys): array(name, keys) { key, json in json.text("key", key) }
      case .texts(let texts): strings(name, texts)
      case .records(let inner): array(name, inner.rows) { row, json in json.fields(row, of: inner) }
      case .nothing: break
      }
    }
  }
}
