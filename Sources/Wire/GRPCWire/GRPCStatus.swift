import GoText

/// The status of a failed call; every call throws this type.
public struct GRPCStatus: Error, Equatable, Sendable {
  /// gRPC's status codes, by number.
  public enum Code: Int, Sendable {
    case ok = 0
    case cancelled, unknown, invalidArgument, deadlineExceeded, notFound, alreadyExists, permissionDenied
    case resourceExhausted, failedPrecondition, aborted, outOfRange, unimplemented, `internal`, unavailable, dataLoss
    case unauthenticated
  }

  public enum Origin: Equatable, Sendable {
    /// Sent by the server, which ran the call or refused it.
    case peer
    /// Created by this client. If `mayHaveBeenProcessed` is false, the server certainly didn't process the call, so it
    /// can be sent again.
    case local(Reason, mayHaveBeenProcessed: Bool)
  }

  public enum Reason: Equatable, Sendable {
    /// The caller cancelled the task or the stream.
    case cancelled
    /// The call's deadline passed.
    case deadlineExceeded
    /// The connection is closed; the message has the reason.
    case connectionClosed
    /// The server didn't process the stream, whose ID is above the last stream ID in the server's GOAWAY.
    case refused
    /// The server reset the stream with this code and sent no status.
    case reset(HTTP2ErrorCode)
    /// The response has this HTTP status and no gRPC status. It is from a proxy, or from another kind of server.
    case httpStatus(Int)
    /// The response isn't valid gRPC, because of its content type or frames.
    case notGRPC
    /// A message is too large, or compressed with an unsupported encoding.
    case messageRefused
  }

  public var code: Code
  public var message: String
  public var origin: Origin

  public init(_ code: Code, _ message: String, origin: Origin = .peer) {
    self.code = code
    self.message = message
    self.origin = origin
  }

  static func local(
    _ code: Code, _ message: String, _ reason: Reason, mayHaveBeenProcessed: Bool = true
  ) -> GRPCStatus {
    GRPCStatus(code, message, origin: .local(reason, mayHaveBeenProcessed: mayHaveBeenProcessed))
  }

  /// Whether the call can be sent again without the risk of running it twice.
  public var isSafeToRetry: Bool {
    if case .local(_, mayHaveBeenProcessed: false) = origin { return true }
    return false
  }
}

extension GRPCStatus: CustomStringConvertible {
  public var description: String { "\(code): \(message)" }
}

extension GRPCStatus {
  /// The status for a response without grpc-status (gRPC's http-grpc-status-mapping.md).
  init(httpStatus: Int) {
    let code: Code =
      switch httpStatus {
      case 400: .internal
      case 401: .unauthenticated
      case 403: .permissionDenied
      case 404: .unimplemented
      case 429, 502, 503, 504: .unavailable
      default: .unknown
      }
    self = .local(code, "the server responded with HTTP status \(httpStatus) instead of gRPC", .httpStatus(httpStatus))
  }

  /// The status for RST_STREAM (gRPC's PROTOCOL-HTTP2.md, "Errors").
  init(reset code: HTTP2ErrorCode) {
    let text = "the server reset the call with \(code)"
    switch code {
    // Don't mark REFUSED_STREAM as safe to retry. It should mean that the call wasn't processed, but HAProxy also sends
    // it for a forwarded call if the server then closes the connection.
    case .refusedStream: self = .local(.unavailable, text, .reset(code))
    case .cancel: self = .local(.cancelled, text, .reset(code))
    case .enhanceYourCalm: self = .local(.resourceExhausted, text, .reset(code))
    case .inadequateSecurity: self = .local(.permissionDenied, text, .reset(code))
    default: self = .local(.internal, text, .reset(code))
    }
  }

  /// The status in grpc-status and grpc-message. Unknown codes become `unknown`.
  init(statusField: String, messageField: String?) {
    let code = Int(statusField).flatMap(Code.init(rawValue:)) ?? .unknown
    self.init(code, messageField.map(PercentEncoding.decode) ?? "")
  }
}

/// The encoding of grpc-message: bytes outside printable ASCII, and `%`, become `%XX`.
enum PercentEncoding {
  static func encode(_ text: String) -> String {
    guard !text.utf8.allSatisfy(isPlain) else { return text }
    var encoded = ""
    for byte in text.utf8 {
      if isPlain(byte) {
        encoded.unicodeScalars.append(UnicodeScalar(byte))
      } else {
        encoded += "%" + byte.hexadecimal(digits: 2, uppercase: true)
      }
    }
    return encoded
  }

  /// Decodes a text. A `%` without two hexadecimal digits is kept, and invalid UTF-8 becomes U+FFFD.
  static func decode(_ text: String) -> String {
    guard text.utf8.contains(UInt8(ascii: "%")) else { return text }
    let bytes = Array(text.utf8)
    var decoded: [UInt8] = []
    decoded.reserveCapacity(bytes.count)
    var index = 0
    while index < bytes.count {
      if bytes[index] == UInt8(ascii: "%"), index + 2 < bytes.count,
        let high = hexDigit(bytes[index + 1]), let low = hexDigit(bytes[index + 2])
      {
        decoded.append(high << 4 | low)
        index += 3
      } else {
        decoded.append(bytes[index])
        index += 1
      }
    }
    return String(decoding: decoded, as: UTF8.self)
  }

  private static func isPlain(_ byte: UInt8) -> Bool {
    (0x20...0x7e).contains(byte) && byte != UInt8(ascii: "%")
  }

  private static func hexDigit(_ byte: UInt8) -> UInt8? {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): byte - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): byte - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}
