import Essentials
import GoText

/// A JSON object that is written field by field into the output, in the order of the calls.
struct JSONObject: ~Copyable {
  private var out: ByteWriter
  private var isOpen = false  // Whether the current object's `{` has been written, which happens with its first field.

  fileprivate init(into out: consuming ByteWriter) { self.out = out }

  fileprivate consuming func close() -> ByteWriter { out }

  private mutating func writeName(_ name: String) {
    out.byte(UInt8(ascii: isOpen ? "," : "{"))
    isOpen = true
    out.byte(UInt8(ascii: "\""))
    out.text(name)
    out.byte(UInt8(ascii: "\""))
    out.byte(UInt8(ascii: ":"))
  }

  fileprivate mutating func writeObject(_ body: (inout JSONObject) -> Void) {
    let wasOpen = isOpen
    isOpen = false
    body(&self)
    out.text(isOpen ? "}" : "{}")
    isOpen = wasOpen
  }

  mutating func number(_ name: String, _ value: Int64) {
    writeName(name)
    out.number(value)
  }

  /// Writes a number unless it is zero (`omitempty`).
  mutating func nonzero(_ name: String, _ value: Int64) {
    if value != 0 { number(name, value) }
  }

  mutating func nonzero(_ name: String, _ value: UInt64) {
    if value != 0 { literal(name, String(value)) }
  }

  mutating func bool(_ name: String, _ value: Bool) { literal(name, value ? "true" : "false") }

  mutating func null(_ name: String) { literal(name, "null") }

  /// Writes a value that is already JSON.
  mutating func literal(_ name: String, _ value: String) {
    writeName(name)
    out.text(value)
  }

  mutating func string(_ name: String, _ value: String) { text(name, Data(value.utf8)) }

  /// Writes a string if the bytes are UTF-8, otherwise base64 in a field called `NAME_base64`.
  mutating func text(_ name: String, _ data: Data) {
    let count = out.bytes.count
    let wasOpen = isOpen
    writeName(name)
    if out.text(data, in: .goJSON) { return }
    out.truncate(to: count)  // Remove the name that was just written.
    isOpen = wasOpen
    bytes("\(name)_base64", data)
  }

  mutating func strings(_ name: String, _ values: [String]) {
    writeName(name)
    list(values) { value, out in out.text(GoValue.json(value)) }
  }

  mutating func bytes(_ name: String, _ value: Data) {
    writeName(name)
    out.jsonBytes(value)
  }

  mutating func bytes(_ name: String, _ values: [Data]) {
    writeName(name)
    list(values) { value, out in out.jsonBytes(value) }
  }

  private mutating func list<Value>(_ values: [Value], _ write: (Value, inout ByteWriter) -> Void) {
    out.text("[")
    for (index, value) in values.enumerated() {
      if index > 0 { out.text(",") }
      write(value, &out)
    }
    out.text("]")
  }

  mutating func object(_ name: String, _ body: (inout JSONObject) -> Void) {
    writeName(name)
    writeObject(body)
  }

  mutating func array<Value>(_ name: String, _ values: [Value], _ body: (Value, inout JSONObject) -> Void) {
    writeName(name)
    writeObjects(values, body)
  }

  fileprivate mutating func writeObjects<Value>(_ values: [Value], _ body: (Value, inout JSONObject) -> Void) {
    out.text("[")
    for (index, value) in values.enumerated() {
      if index > 0 { out.text(",") }
      writeObject { body(value, &$0) }
    }
    out.text("]")
  }
}

// These move the buffer into the `JSONObject` and back, so that appending to it never triggers a copy.
extension ByteWriter {
  mutating func json(_ body: (inout JSONObject) -> Void) {
    var output = ByteWriter()
    swap(&output, &self)
    var json = JSONObject(into: consume output)
    json.writeObject(body)
    self = json.close()
  }

  mutating func json<Value>(_ values: [Value], _ body: (Value, inout JSONObject) -> Void) {
    var output = ByteWriter()
    swap(&output, &self)
    var json = JSONObject(into: consume output)
    json.writeObjects(values, body)
    self = json.close()
  }
}
