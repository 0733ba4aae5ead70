import Foundation

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// An HTTP/1.1 response.
public struct HTTPAnswer: Sendable {
  public var status = 0
  /// Lowercase names.
  public var headers: [(name: String, value: String)] = []
  /// Decoded if it was chunked.
  public var body = ""

  public subscript(name: String) -> String? { headers.first { $0.name == name }?.value }
}

/// A minimal HTTP/1.1 client, with a new connection for each request and no retries.
public enum HTTPClient {
  public struct Failure: Error, CustomStringConvertible {
    public var description: String
  }

  /// Sends a request to a port on 127.0.0.1 and reads the whole response, or the first `lines` lines of its body.
  public static func request(
    _ method: String, _ target: String, headers: [(String, String)] = [], body: String? = nil, to port: UInt16,
    lines: Int = .max
  ) async throws -> HTTPAnswer {
    try await request(method, target, headers: headers, bytes: body.map { Array($0.utf8) }, to: port, lines: lines)
  }

  public static func request(
    _ method: String, _ target: String, headers: [(String, String)] = [], bytes body: [UInt8]?, to port: UInt16,
    lines: Int = .max
  ) async throws -> HTTPAnswer {
    var head = "\(method) \(target) HTTP/1.1\r\nConnection: close\r\n"
    if !headers.contains(where: { $0.0.lowercased() == "host" }) { head += "Host: 127.0.0.1:\(port)\r\n" }
    for (name, value) in headers { head += "\(name): \(value)\r\n" }
    if let body { head += "Content-Length: \(body.count)\r\n" }
    let request = Array((head + "\r\n").utf8) + (body ?? [])
    return try await withCheckedThrowingContinuation { continuation in
      Thread.detachNewThread {
        continuation.resume(with: Result { try exchange(request, port: port, lines: lines) })
      }
    }
  }

  private static func exchange(_ request: [UInt8], port: UInt16, lines: Int) throws -> HTTPAnswer {
    #if canImport(Darwin)
      let stream = SOCK_STREAM
    #else
      let stream = Int32(SOCK_STREAM.rawValue)
    #endif
    let descriptor = socket(AF_INET, stream, 0)
    defer { close(descriptor) }
    var timeout = timeval(tv_sec: Int(testTimeout.components.seconds), tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    let connected = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    guard connected == 0 else { throw Failure(description: "cannot connect to port \(port)") }
    var sent = 0
    while sent < request.count {
      let count = request[sent...].withUnsafeBytes { send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      // A server may answer before it has read the whole request, so write errors are ignored.
      if count <= 0 { break }
      sent += count
    }
    var received: [UInt8] = []
    var piece = [UInt8](repeating: 0, count: 65536)
    while true {
      let count = recv(descriptor, &piece, piece.count, 0)
      if count < 0 {
        throw Failure(
          description:
            "no complete response within \(testTimeout), but: \(String(decoding: received, as: UTF8.self).shortened())")
      }
      received += piece[..<count]
      let answer = HTTPAnswer(received)
      if let answer, count == 0 || answer.isComplete(received) || lineCount(answer) >= lines { return answer }
      if count == 0 { throw Failure(description: "the server closed the connection without a response") }
    }
  }

  private static func lineCount(_ answer: HTTPAnswer) -> Int { answer.body.utf8.count { $0 == UInt8(ascii: "\n") } }
}

extension HTTPAnswer {
  /// The response so far; nil until the head is complete.
  fileprivate init?(_ bytes: [UInt8]) {
    guard let end = bytes.indexOfHeadEnd else { return nil }
    let lines = String(decoding: bytes[..<end], as: UTF8.self).components(separatedBy: "\r\n")
    status = Int(lines[0].split(separator: " ")[1]) ?? 0
    for line in lines.dropFirst() where !line.isEmpty {
      let parts = line.split(separator: ":", maxSplits: 1)
      headers.append((parts[0].lowercased(), parts.count > 1 ? parts[1].trimmingCharacters(in: .whitespaces) : ""))
    }
    let content = Array(bytes[(end + 4)...])
    body = String(
      decoding: self["transfer-encoding"] == "chunked" ? Self.withoutChunks(content) : content, as: UTF8.self)
  }

  fileprivate func isComplete(_ bytes: [UInt8]) -> Bool {
    if let length = self["content-length"].flatMap(Int.init) { return body.utf8.count >= length }
    return false
  }

  private static func withoutChunks(_ bytes: [UInt8]) -> [UInt8] {
    var content: [UInt8] = []
    var rest = bytes[...]
    while let end = rest.firstIndex(of: UInt8(ascii: "\r")),
      let size = Int(String(decoding: rest[..<end], as: UTF8.self), radix: 16), size > 0
    {
      let chunk = rest[(end + 2)...].prefix(size)
      content += chunk
      rest = rest.dropFirst(end + 2 - rest.startIndex + size + 2)
    }
    return content
  }
}

extension [UInt8] {
  /// The position of the empty line after a head.
  fileprivate var indexOfHeadEnd: Int? {
    guard count >= 4 else { return nil }
    let mark = Array("\r\n\r\n".utf8)
    return (0...(count - 4)).first { self[$0..<$0 + 4].elementsEqual(mark) }
  }
}
