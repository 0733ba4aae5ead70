import NIOCore
import TestSupport
import Testing

@testable import GRPCTestSupport
@testable import GRPCWire

@Suite("The end of an HTTP/1 response", .timeLimit(.minutes(3))) struct HTTP1ClosingTests {
  enum Ending: CaseIterable {
    case oldVersion, closeHeader, shutdown, halfClose, malformedRequest
  }

  /// More than the buffers of a loopback connection hold.
  private static let size = 16 << 20
  private let requests = Counter()

  private func start(idleTimeout: Duration = .seconds(180), usesTLS: Bool = false) async throws -> ServerUnderTest {
    var limits = ServerLimits()
    limits.idleTimeout = idleTimeout
    let tls = usesTLS ? TestTLS.serving(try TestTLS.serverContext()) : nil
    return try await ServerUnderTest.start(tls: tls, limits: limits) { request, exchange in
      var large: ByteBuffer {
        var body = ByteBuffer(repeating: 0xff, count: Self.size)
        body.writeString("end")
        return body
      }
      let echo = { exchange.respond(status: 200, body: ByteBuffer(string: "<\(request.target)>")) }
      switch request.path {
      case "/large": exchange.respond(status: 200, body: large)
      case "/watch":
        exchange.respond(status: 200)
        exchange.write(large)
      case "/later": exchange.eventLoop.assumeIsolated().execute(echo)
      default: echo()
      }
      requests.add(1)
    }
  }

  private func get(_ target: String, _ headers: String = "", version: String = "1.1") -> [UInt8] {
    Array("GET \(target) HTTP/\(version)\r\n\(headers)\r\n".utf8)
  }

  /// Returns a client that doesn't read, once the server has responded to it.
  private func pausedClient(
    of server: ServerUnderTest, sending request: [UInt8], usesTLS: Bool = false
  ) async throws -> RawClient {
    let count = requests.value
    let tls = usesTLS ? try TestTLS.clientContext(applicationProtocols: []) : nil
    let client = try await RawClient.connect(to: server.port, reads: false, tls: tls)
    client.send(request)
    try await eventually(every: .milliseconds(20)) {
      if usesTLS, client.received.isEmpty { client.readOnce() }
      return requests.value > count
    }
    return client
  }

  @Test("The connection closes only after the last byte", arguments: Ending.allCases, [false, true])
  func lastByte(ending: Ending, usesTLS: Bool) async throws {
    let server = try await start(usesTLS: usesTLS)
    let request =
      switch ending {
      case .oldVersion: get("/large", version: "1.0")
      case .closeHeader: get("/large", "connection: close\r\n")
      case .malformedRequest: get("/large") + "?\r\n\r\n".utf8
      case .shutdown, .halfClose: get("/large")
      }
    let client = try await pausedClient(of: server, sending: request, usesTLS: usesTLS)
    if ending == .halfClose { try await client.closeOutput() }
    if ending == .shutdown {
      let idle = try await RawClient.connect(to: server.port)
      Task { await server.listener.shutDown(within: testTimeout) }
      await idle.waitForEnd()
    }
    client.readOn()
    await client.waitForEnd()
    #expect(client.received.count > Self.size)
    #expect(String(decoding: client.received.suffix(200), as: UTF8.self).contains("end"))
    withExtendedLifetime(server) {}
  }

  @Test("Pipelined requests are all answered, in order")
  func pipeline() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let server = try await start()
    // After a late response, NIO delivers all requests that have arrived meanwhile.
    let paths = (0..<500).map { _ in ["/now", "/later", "/parts"].randomElement(using: &random)! }
    let targets = (paths + ["/later"] + repeatElement("/", count: 5000)).enumerated().map { "\($1)?\($0)" }
    let client = try await RawClient.connect(to: server.port)
    client.send(targets.flatMap { get($0) } + get("/", "connection: close\r\n"))
    await client.waitForEnd()
    let bodies = client.received.split(separator: UInt8(ascii: "<")).dropFirst().map { part in
      String(decoding: part.prefix { $0 != UInt8(ascii: ">") }, as: UTF8.self)
    }
    #expect(bodies == targets + ["/"])
    withExtendedLifetime(server) {}
  }

  @Test("A client that doesn't read loses a finished response, but not a watch, and its later requests wait")
  func stalledClient() async throws {
    let server = try await start(idleTimeout: .milliseconds(200))
    let watcher = try await pausedClient(of: server, sending: get("/watch"))
    let stalled = try await pausedClient(of: server, sending: get("/large") + get("/large"))
    try await eventually(every: .milliseconds(20)) {
      // Only a write shows that the server has closed the connection.
      stalled.send(get("/"))
      return stalled.isClosed
    }
    #expect(requests.value == 2)
    watcher.readOn()
    try await eventually(every: .milliseconds(20)) { watcher.received.count > Self.size || watcher.isClosed }
    #expect(!watcher.isClosed)
    withExtendedLifetime(server) {}
  }

  @Test("A shutdown doesn't wait beyond its limit for a client that doesn't read", arguments: [false, true])
  func shutdownLimit(usesTLS: Bool) async throws {
    let server = try await start(idleTimeout: .seconds(3600), usesTLS: usesTLS)
    let client = try await pausedClient(of: server, sending: get("/large"), usesTLS: usesTLS)
    await server.listener.shutDown(within: .milliseconds(50))
    client.readOn()
    await client.waitForEnd()
    #expect(client.received.count < Self.size)
  }
}
