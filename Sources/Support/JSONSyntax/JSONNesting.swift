/// Tracks brackets and quotes to find the end of JSON that arrives in pieces. It doesn't validate the syntax.
package struct JSONNesting {
  /// The number of objects and arrays that are open.
  package private(set) var depth = 0
  package private(set) var isInString = false
  /// Roughly the number of names and values so far.
  package private(set) var valueCount = 0
  private var isEscaped = false

  package init() {}

  package mutating func add(_ byte: UInt8) {
    if isEscaped {
      isEscaped = false
    } else if byte == UInt8(ascii: "\"") {
      isInString.toggle()
    } else if isInString {
      isEscaped = byte == UInt8(ascii: "\\")
    } else if byte == UInt8(ascii: "{") || byte == UInt8(ascii: "[") {
      depth += 1
      valueCount += 2  // The container and its first element.
    } else if byte == UInt8(ascii: ",") || byte == UInt8(ascii: ":") {
      valueCount += 1
    } else if byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]") {
      depth -= 1
    }
  }

  package mutating func add(_ text: ArraySlice<UInt8>) {
    for byte in text { add(byte) }
  }
}
