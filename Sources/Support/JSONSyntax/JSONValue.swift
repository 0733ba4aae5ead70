/// A parsed JSON value. Strings and numbers keep their source text, because how to decode it depends on the field.
package indirect enum JSONValue {
  /// A member of an object. Escape sequences in the name are not decoded.
  package typealias Member = (name: ArraySlice<UInt8>, value: JSONValue)

  case null
  case bool(Bool)
  case number(ArraySlice<UInt8>)
  /// The text between the quotes, with its escapes.
  case string(ArraySlice<UInt8>)
  case array([JSONValue])
  /// The members in source order. Duplicate names are kept.
  case object([Member])

  /// The type name in errors of Go's encoding/json.
  package var goName: String {
    switch self {
    case .null: "null"
    case .bool: "bool"
    case .number: "number"
    case .string: "string"
    case .array: "array"
    case .object: "object"
    }
  }
}

/// A JSON error in the words of Go's encoding/json, which etcd's gateway returns.
package struct JSONError: Error, Equatable {
  package var message: String

  package init(_ message: String) {
    self.message = message
  }

  package init(_ value: JSONValue, into goType: String) {
    self.init("json: cannot unmarshal \(value.goName) into Go value of type \(goType)")
  }
}
