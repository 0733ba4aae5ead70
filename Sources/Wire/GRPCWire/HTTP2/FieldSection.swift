import NIOHPACK

/// The decoded fields of a header block, validated as RFC 9113 requires (8.2, 8.3). Calls with the same block share it.
final class FieldSection {
  struct Field {
    var name: String
    var value: String
  }

  private(set) var method: String?
  private(set) var scheme: String?
  private(set) var authority: String?
  private(set) var path: String?
  private(set) var status: Int?
  private(set) var fields: [Field] = []
  /// The call's metadata: all fields except those that gRPC itself uses.
  private(set) var metadata: [HeaderList.Field] = []
  private(set) var isGRPC = false
  /// The values of `grpc-encoding` and `grpc-timeout`.
  private(set) var encoding: String?
  private(set) var timeout: String?
  private(set) var contentLength: Int?
  /// Calculated as for SETTINGS_MAX_HEADER_LIST_SIZE.
  private(set) var listSize = 0

  subscript(name: String) -> String? {
    fields.first { $0.name == name }?.value
  }

  private static let reserved: Set = ["te", "content-type", "user-agent"]

  init(_ headers: HPACKHeaders) throws(StreamError) {
    fields.reserveCapacity(headers.count)
    for (name, value, _) in headers {
      listSize += name.utf8.count + value.utf8.count + 32  // The RFC's overhead per field.
      guard Self.isValid(value: value) else {
        throw StreamError(.protocolError, "field \(name) contains a control character")
      }
      if name.utf8.first == UInt8(ascii: ":") {
        guard fields.isEmpty else { throw StreamError(.protocolError, "\(name) after a regular field") }
        try setPseudoField(name, value)
      } else {
        try Self.checkRegularField(name, value)
        fields.append(Field(name: name, value: value))
      }
    }
    // Precompute these values, because ``HeaderBlocks`` reuses this object for calls with the same header block.
    metadata = fields.filter { !Self.reserved.contains($0.name) && !$0.name.hasPrefix("grpc-") }
      .map { HeaderList.Field(name: $0.name, value: $0.value) }
    isGRPC = self["content-type"].map(ContentType.isGRPC) ?? false
    encoding = self["grpc-encoding"]
    timeout = self["grpc-timeout"]
    for field in fields where field.name == "content-length" {
      let startsWithDigit = field.value.first?.isNumber ?? false  // `Int` alone would accept a sign.
      guard startsWithDigit, let length = Int(field.value), contentLength == nil || contentLength == length else {
        throw StreamError(.protocolError, "content-length is '\(field.value)'")
      }
      contentLength = length
    }
  }

  private func setPseudoField(_ name: String, _ value: String) throws(StreamError) {
    func setOnce<Value>(_ field: inout Value?, to value: Value) throws(StreamError) {
      guard field == nil else { throw StreamError(.protocolError, "\(name) twice") }
      field = value
    }
    switch name {
    case ":method": try setOnce(&method, to: value)
    case ":scheme": try setOnce(&scheme, to: value)
    case ":authority": try setOnce(&authority, to: value)
    case ":path": try setOnce(&path, to: value)
    case ":status":
      guard value.utf8.count == 3, let number = Int(value), number >= 100 else {
        throw StreamError(.protocolError, "the status is '\(value)'")
      }
      try setOnce(&status, to: number)
    default: throw StreamError(.protocolError, "unknown pseudo-field \(name)")
    }
  }

  private static func checkRegularField(_ name: String, _ value: String) throws(StreamError) {
    guard !name.isEmpty, name.utf8.allSatisfy(isValid(nameByte:)) else {
      throw StreamError(.protocolError, "'\(name)' is not a valid field name")
    }
    switch name {
    case "connection", "proxy-connection", "keep-alive", "transfer-encoding", "upgrade":
      throw StreamError(.protocolError, "field \(name) is not allowed in HTTP/2")
    case "te" where value != "trailers":
      throw StreamError(.protocolError, "te is '\(value)'")
    default: break
    }
  }

  private static func isValid(nameByte byte: UInt8) -> Bool {
    switch byte {
    case 0...0x20, UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: ":"), 0x7f...: false
    default: true
    }
  }

  private static func isValid(value: String) -> Bool {
    value.utf8.allSatisfy { $0 != 0 && $0 != UInt8(ascii: "\r") && $0 != UInt8(ascii: "\n") }
  }

  /// Checks that a request has all required pseudo-fields and no others (8.3.1).
  func checkRequest() throws(StreamError) {
    guard let method, status == nil else { throw StreamError(.protocolError, "invalid request: :method is missing") }
    guard method == "CONNECT" || (scheme != nil && path?.isEmpty == false) else {
      throw StreamError(.protocolError, "invalid request: :scheme or :path is missing")
    }
  }

  /// Checks that :status is a response's only pseudo-field (8.3.2).
  func checkResponse() throws(StreamError) -> Int {
    guard let status, method == nil, scheme == nil, authority == nil, path == nil else {
      throw StreamError(.protocolError, "invalid response: :status is missing or not the only pseudo-field")
    }
    return status
  }

  func checkTrailers() throws(StreamError) {
    guard status == nil, method == nil, scheme == nil, authority == nil, path == nil else {
      throw StreamError(.protocolError, "trailers with pseudo-fields")
    }
  }
}
