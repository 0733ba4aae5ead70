import NIOCore
import NIOSSL
import TestSupport
import Testing

@testable import GRPCTestSupport
@testable import GRPCWire

@Suite(.timeLimit(.minutes(3))) struct ServerTLSTests {
  private static let calls: [String: TestMethod] = [
    "/test.Service/WhoAmI": .unary { call, _ in
      call.send(ByteBuffer(string: call.peer.certificate?.commonName ?? "nobody"))
      call.finish()
    }
  ]

  @Test("gRPC works over TLS, with and without ALPN", arguments: [["h2"], []])
  func calls(applicationProtocols: [String]) async throws {
    let server = try await ServerUnderTest.start(tls: TestTLS.serving(try TestTLS.serverContext()))
    let connection = try await connect(
      to: server.port, tls: TestTLS.clientContext(applicationProtocols: applicationProtocols))
    let message = ByteBuffer(repeating: 3, count: 200_000)
    #expect(try await connection.unary(path: "/test.Service/Echo", message: message) == message)
  }

  @Test("GHSA-6vch-q96h-7gc3, CVE-2026-73500: a client that doesn't complete the TLS handshake in time is disconnected")
  func unfinishedHandshake() async throws {
    var limits = ServerLimits()
    limits.handshakeTimeout = .milliseconds(300)
    let server = try await ServerUnderTest.start(tls: TestTLS.serving(try TestTLS.serverContext()), limits: limits)
    // Nothing, and the beginning of a ClientHello.
    for beginning in [[], [0x16, 0x03, 0x01, 0x02]] as [[UInt8]] {
      let raw = try await RawClient.connect(to: server.port)
      raw.send(beginning)
      await raw.waitForEnd()
      let problem = try await server.problems.next()
      guard case .handshakeTimedOut = problem else {
        Issue.record("\(problem) after \(beginning)")
        return
      }
    }
  }

  @Test("A call has the name that was found in its client's certificate")
  func clientCertificate() async throws {
    var tls = TestTLS.serving(try TestTLS.serverContext(asking: .noHostnameVerification))
    let own = try NIOSSLCertificate.fromPEMFile(TestCertificates.shared.client.certificate)[0]
    tls.identify = { shown, _, loop in loop.makeSucceededFuture(.init(commonName: shown == own ? "client" : "other")) }
    let server = try await ServerUnderTest.start(tls: tls, calls: Self.calls)
    let connection = try await connect(to: server.port, tls: TestTLS.clientContext(TestCertificates.shared.client))
    let answer = try await connection.unary(path: "/test.Service/WhoAmI", message: ByteBuffer())
    #expect(String(buffer: answer) == "client")
  }

  @Test("Plain text to a TLS port, and a missing client certificate, end the connection and are reported")
  func failures() async throws {
    let server = try await ServerUnderTest.start(
      tls: TestTLS.serving(try TestTLS.serverContext(asking: .noHostnameVerification)))
    let raw = try await RawClient.connect(to: server.port)
    raw.send(Array("GET / HTTP/1.1\r\n\r\n".utf8))
    await raw.waitForEnd()
    let plain = try await server.problems.next()
    guard case .tlsFailed = plain else {
      Issue.record("\(plain)")
      return
    }
    // With TLS 1.3, a client learns only from the end of the connection that it was refused.
    if let connection = try? await connect(to: server.port, tls: TestTLS.clientContext()) {
      _ = await connection.closed()
    }
    let unknown = try await server.problems.next()
    #expect("\(unknown)".contains("TLS handshake failed"))
    let connection = try await connect(to: server.port, tls: TestTLS.clientContext(TestCertificates.shared.client))
    #expect(try await connection.unary(path: "/test.Service/Echo", message: ByteBuffer()) == ByteBuffer())
  }

  @Test("A new connection uses the current certificate")
  func reload() async throws {
    let count = Counter()
    let pairs = [TestCertificates.shared.server, TestCertificates.shared.wrongName]
    let server = try await ServerUnderTest.start(
      tls: ServerTLS(makeSide: { TLSSide(try TestTLS.serverContext(pairs[count.add(1) - 1])) }
      ))
    let connection = try await connect(to: server.port, tls: TestTLS.clientContext())
    guard case .tlsFailed = await connectingError(server.port, tls: try TestTLS.clientContext()) else {
      Issue.record("the second connection was accepted")
      return
    }
    #expect(try await connection.unary(path: "/test.Service/Echo", message: ByteBuffer()) == ByteBuffer())
  }

  @Test("If the TLS context can't be created, only that connection is closed")
  func noContext() async throws {
    struct NoFile: Error {}
    let count = Counter()
    let server = try await ServerUnderTest.start(
      tls: ServerTLS(makeSide: {
        guard count.add(1) > 1 else { throw NoFile() }
        return TLSSide(try TestTLS.serverContext())
      }))
    let raw = try await RawClient.connect(to: server.port)
    await raw.waitForEnd()
    let problem = try await server.problems.next()
    guard case .tlsFailed(is NoFile) = problem else {
      Issue.record("\(problem)")
      return
    }
    let connection = try await connect(to: server.port, tls: TestTLS.clientContext())
    #expect(try await connection.unary(path: "/test.Service/Echo", message: ByteBuffer()) == ByteBuffer())
  }
}
