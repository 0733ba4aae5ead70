import GRPCWire
import NIOCore

/// Responds to an HTTP request, adding a fixed set of headers, such as those for CORS.
struct Answer {
  let exchange: HTTPExchange
  private let headers: [(String, String)]

  init(_ exchange: HTTPExchange, headers: [(String, String)]) {
    self.exchange = exchange
    self.headers = headers
  }

  func callAsFunction(_ status: Int, _ headers: [(String, String)], _ body: ByteBuffer) {
    exchange.respond(status: status, headers: self.headers + headers, body: body)
  }

  /// Sends the head of a response that is sent in parts.
  func begin(_ status: Int, _ headers: [(String, String)]) {
    exchange.respond(status: status, headers: self.headers + headers)
  }

  func refuse(_ status: Int, _ text: String) { exchange.refuse(status, text, headers) }

  func refuseMethod() { exchange.refuseMethod(allowing: "GET", headers) }

  /// Sends a permanent redirect like Go's net/http. Only GET and HEAD requests get a page with the link.
  func redirect(_ method: String, to location: String) {
    guard method == "GET" || method == "HEAD" else { return self(301, [("location", location)], ByteBuffer()) }
    let page = "<a href=\"\(location)\">Moved Permanently</a>.\n\n"
    self(301, [("content-type", "text/html; charset=utf-8"), ("location", location)], ByteBuffer(string: page))
  }
}
