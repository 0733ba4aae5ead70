import NIOCore

/// Collects the content of an HTTP request up to its limit.
///
/// This is a class because a struct stored in a handler's state enum would copy its body for each appended part.
final class IncomingRequest {
  private(set) var request: HTTPRequest
  private let limit: Int

  init(_ request: HTTPRequest, for service: Service) {
    self.request = request
    limit = service.http.maxBodySize(for: request) ?? service.limits.maxBodySize
  }

  var isContentLengthTooLarge: Bool {
    let contentLength = request.header("content-length").flatMap { Int($0) } ?? 0
    return contentLength > limit
  }

  /// The text of the response to a request whose content is too large.
  var refusal: String { "the request's content is larger than the limit of \(limit) bytes" }

  /// - Returns: false if the content would exceed the limit.
  func add(_ part: ByteBuffer) -> Bool {
    guard request.body.readableBytes + part.readableBytes <= limit else { return false }
    request.body.writeImmutableBuffer(part)
    return true
  }
}
