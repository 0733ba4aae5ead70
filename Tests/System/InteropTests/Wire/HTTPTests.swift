import NIOCore
import TestSupport
import Testing

@testable import GRPCTestSupport
@testable import GRPCWire

/// HTTP requests other than gRPC, sent by curl over both protocols, and by hand.
@Suite(.needsProgram("curl"), .timeLimit(.minutes(3)))
struct HTTPTests {
  static let protocols = ["--http1.1", "--http2-prior-knowledge", "--http1.0"]

  @Test("One port serves HTTP/1.1 and HTTP/2", arguments: protocols)
  func answers(version: String) async throws {
    let server = try await ServerUnderTest.start()
    let url = "http://127.0.0.1:\(server.port)"
    #expect(try await curl(version, "\(url)/hello") == "hello\n")
    #expect(
      try await curl(version, "-I", "-o", "/dev/null", "-w", "%{http_code} %{size_download}", "\(url)/hello") == "200 0"
    )
    #expect(try await curl(version, "-w", "%{http_code}", "\(url)/none") == "404 page not found\n404")
    #expect(
      try await curl(version, "-H", "X-Given: 1", "-d", "content", "\(url)/echo?a=b") == "POST /echo?a=b 1\ncontent")
    #expect(try await curl(version, "\(url)/count") == "0\n1\n2\n")
  }

  @Test(
    "Content above the limit is refused, with or without an announced length",
    .needsProgram("nghttp", package: "nghttp2-client"), arguments: protocols)
  func bodies(version: String) async throws {
    var limits = ServerLimits()
    limits.maxBodySize = 2_000_000
    let server = try await ServerUnderTest.start(limits: limits)
    let url = "http://127.0.0.1:\(server.port)/echo"
    let folder = TemporaryFolder()
    let content = String(repeating: "0123456789", count: 200_000)
    try folder.write(content, to: "fits")
    try folder.write(content + "x", to: "not")
    // Over HTTP/2, curl 7 fails against any server when an upload fills the socket's buffer.
    if version == "--http2-prior-knowledge" {
      #expect(try await Program.run("nghttp", ["-d", folder.file("fits"), url]).text.hasSuffix("/echo -\n\(content)"))
      for announcement in [[], ["--no-content-length"]] {
        let output = try await Program.run("nghttp", ["-nv", "-d", folder.file("not"), url] + announcement)
        #expect(output.text.contains(":status: 413"), "\(output)")
      }
      return
    }
    // curl sends `Expect: 100-continue` before large content.
    #expect(try await curl(version, "--data-binary", "@\(folder.file("fits"))", url).hasSuffix("/echo -\n\(content)"))
    for announcement in [[]] + (version == "--http1.1" ? [["-H", "Transfer-Encoding: chunked"]] : []) {
      let output = try await Program.run(
        "curl",
        ["-sS", "-o", "/dev/null", "-w", "%{http_code}", version, "--data-binary", "@\(folder.file("not"))", url]
          + announcement)
      #expect(output.text == "413", "\(output)")
    }
  }

  @Test("A client that reads only after sending all of its content still gets the refusal")
  func lateReader() async throws {
    let server = try await ServerUnderTest.start()
    let script = """
      import socket
      client = socket.create_connection(("127.0.0.1", \(server.port)))
      client.sendall(b"POST /echo HTTP/1.1\\r\\nContent-Length: 99000000\\r\\n\\r\\n" + bytes(64 << 20))
      client.settimeout(20)
      print(client.makefile().read())
      """
    let output = try await Program.run("python3", ["-c", script])
    #expect(output.text.hasPrefix("HTTP/1.1 413"), "\(output)")
  }

  @Test("Large content in small chunks is not copied for each of them")
  func manyChunks() async throws {
    var limits = ServerLimits()
    limits.maxBodySize = 64 << 20
    let server = try await ServerUnderTest.start(
      limits: limits,
      http: { request, exchange in
        exchange.respond(status: 200, body: ByteBuffer(string: "\(request.body.readableBytes) bytes"))
      })
    // A copy for each chunk would amount to a terabyte.
    let chunks = String(repeating: "800\r\n\(String(repeating: "x", count: 0x800))\r\n", count: 32 << 10)
    let raw = try await RawClient.connect(to: server.port)
    raw.send(Array("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n\(chunks)0\r\n\r\n".utf8))
    await raw.waitForEnd()
    #expect(String(decoding: raw.received, as: UTF8.self).hasSuffix("\(64 << 20) bytes"))
  }

  @Test("Over HTTP/2, content that is announced as too large is refused before it arrives")
  func announced() async throws {
    let server = try await ServerUnderTest.start()
    let raw = try await RawClient.connect(to: server.port)
    raw.sendPreface()
    raw.send(.request(1, end: false, requestFields.filter { $0.0 != "content-type" } + [("content-length", "5000000")]))
    await raw.waitForText("larger than the limit of 4194304 bytes")
  }

  @Test("Content of any size can be received in parts, with back-pressure")
  func parts() async throws {
    let server = try await ServerUnderTest.start(http: { request, exchange in
      if request.target == "/parts/refused" { return exchange.respond(status: 403, body: ByteBuffer(string: "no\n")) }
      var size = 0
      exchange.onContent = { part in
        guard let part else { return exchange.respond(status: 200, body: ByteBuffer(string: "\(size)\n")) }
        size += part.readableBytes
        exchange.isContentPaused = true
        exchange.eventLoop.assumeIsolated().execute { exchange.isContentPaused = false }
      }
    })
    let folder = TemporaryFolder()
    try folder.write(String(repeating: "0123456789", count: 1_000_000), to: "large")
    let url = "http://127.0.0.1:\(server.port)/parts"
    let upload = ["--data-binary", "@\(folder.file("large"))"]
    #expect(try await curl(["--http1.1"] + upload + [url, url]) == "10000000\n10000000\n")
    #expect(try await curl(["--http1.1", "-H", "Transfer-Encoding: chunked"] + upload + [url]) == "10000000\n")
    #expect(try await curl(["--http1.1"] + upload + ["\(url)/refused"]) == "no\n")
    #expect(try await curl("--http1.1", url) == "0\n")
  }

  @Test("A connection serves several HTTP/1.1 requests, also if they are pipelined")
  func keepAlive() async throws {
    let server = try await ServerUnderTest.start()
    let url = "http://127.0.0.1:\(server.port)/hello"
    #expect(try await curl("--http1.1", "-w", "%{num_connects}", url, url) == "hello\n1hello\n0")
    let raw = try await RawClient.connect(to: server.port)
    raw.send(
      Array(
        "GET /hello HTTP/1.1\r\n\r\nGET /count HTTP/1.1\r\n\r\nGET /hello HTTP/1.1\r\nConnection: close\r\n\r\n".utf8))
    await raw.waitForEnd()
    let text = String(decoding: raw.received, as: UTF8.self)
    #expect(text.split(separator: "HTTP/1.1 200 OK").count == 3, "\(text)")
    #expect(text.hasSuffix("hello\n"))
  }

  @Test("An endless response is sent in parts, and stops when the client disconnects", arguments: [false, true])
  func streaming(isHTTP2: Bool) async throws {
    let closed = Mailbox<Bool>()
    let server = try await ServerUnderTest.start(http: { request, exchange in
      exchange.respond(status: 200)
      exchange.write(ByteBuffer(string: "first\n"))
      exchange.onClosed = { closed.put(true) }
    })
    let raw = try await RawClient.connect(to: server.port)
    if isHTTP2 {
      raw.sendPreface()
      raw.send(.request(1, end: true, requestFields.filter { $0.0 != "content-type" }))
      await raw.wait { $0.contains { $0.kind == .data && $0.payload == Array("first\n".utf8) } }
      raw.send(TestFrame(.reset, stream: 1, bigEndian(8)))
    } else {
      raw.send(Array("GET / HTTP/1.1\r\n\r\n".utf8))
      await raw.waitForText("first\n")
      try await raw.close()
    }
    #expect(try await closed.next())
  }

  @Test("A client that doesn't read an endless response slows its producer down", arguments: protocols.dropLast())
  func slowReader(version: String) async throws {
    let written = Counter()
    let server = try await ServerUnderTest.start(http: { request, exchange in
      exchange.respond(status: 200)
      let produce: () -> Void = {
        while exchange.isWritable, written.value < 50_000_000 {
          written.add(10_000)
          exchange.write(ByteBuffer(repeating: 1, count: 10_000))
        }
        if exchange.isWritable { exchange.end() }
      }
      exchange.onWritable = produce
      produce()
    })
    let url = "http://127.0.0.1:\(server.port)/"
    let size = try await curl(version, "--limit-rate", "100M", "-o", "/dev/null", "-w", "%{size_download}", url)
    #expect(size == "50000000")
  }

  @Test("Invalid HTTP is answered with 400, and the connection is closed")
  func notHTTP() async throws {
    let server = try await ServerUnderTest.start()
    let raw = try await RawClient.connect(to: server.port)
    raw.send(Array("PRI * HTTP/1.1\r\n\u{0}\r\n\r\n".utf8))
    await raw.waitForEnd()
    #expect(String(decoding: raw.received, as: UTF8.self).hasPrefix("HTTP/1.1 400 Bad Request"))
  }

  private func curl(_ arguments: String...) async throws -> String { try await curl(arguments) }

  private func curl(_ arguments: [String]) async throws -> String {
    let output = try await Program.run("curl", ["-sS", "--max-time", "30"] + arguments)
    #expect(output.status == 0, "\(output)")
    return output.text
  }
}
