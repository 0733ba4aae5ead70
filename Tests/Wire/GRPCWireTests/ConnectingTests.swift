import NIOCore
import NIOPosix
import NIOSSL
import Platform
import TestSupport
import Testing

@testable import GRPCTestSupport
@testable import GRPCWire

/// Each cause of a failed connection has its own error.
@Suite(.timeLimit(.minutes(3))) struct ConnectingTests {
  @Test("No server listens")
  func refused() async {
    guard case .refused = await connectingError(Int(FreePort.pick())) else {
      Issue.record("not refused")
      return
    }
  }

  @Test("The socket file is missing")
  func noSocketFile() async {
    do {
      _ = try await GRPCConnection.connect(
        to: GRPCTarget(.unix(path: "/nonexistent/socket"), authority: "localhost"),
        on: MultiThreadedEventLoopGroup.singleton.next(), timeout: .seconds(5))
      Issue.record("connected")
    } catch {
      guard case .unreachable(let error as IOError) = error else {
        Issue.record("\(error as Any)")
        return
      }
      #expect(error.errnoCode == 2)
    }
  }

  @Test("The host name doesn't exist")
  func unknownName() async {
    do {
      _ = try await GRPCConnection.connect(
        to: GRPCTarget(.host(unknownHost, port: 2379), authority: "localhost"),
        on: MultiThreadedEventLoopGroup.singleton.next(), timeout: .seconds(20))
      Issue.record("connected")
    } catch {
      guard case .nameNotResolved(host: unknownHost, _) = error else {
        Issue.record("\(error as Any)")
        return
      }
    }
  }

  @Test("If a name has several addresses, the first that answers is used", arguments: [true, false])
  func severalAddresses(firstIsSilent: Bool) async throws {
    let server = try await TestServer.start(Behaviours.echo)
    let deadPort = Int(FreePort.pick())
    let silent = firstIsSilent ? try FullQueue(port: deadPort) : nil
    defer { withExtendedLifetime((server, silent)) {} }
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    var target = GRPCTarget(.host("etcd.example", port: server.port), authority: "etcd.example")
    target.resolver = FixedResolver(ports: [deadPort, server.port], loop: loop)
    let connection = try await GRPCConnection.connect(to: target, on: loop, timeout: .seconds(5))
    let answer = try await connection.unary(path: "/a/b", message: ByteBuffer(string: "hello"))
    #expect(answer == ByteBuffer(string: "hello"))
  }

  @Test("A server that accepts but never responds leads to a timeout")
  func silence() async throws {
    let server = try await TestServer.start(saying: [], thenClosing: false)
    let error = await connectingError(server.port, timeout: .seconds(1))
    guard case .timedOut(isConnected: true) = error else {
      Issue.record("\(error as Any)")
      return
    }
  }

  @Test("The server closes the connection")
  func hangUp() async throws {
    let server = try await TestServer.start(saying: [], thenClosing: true)
    let error = await connectingError(server.port)
    guard case .closedDuringHandshake = error else {
      Issue.record("\(error as Any)")
      return
    }
  }

  @Test(
    "The server uses another protocol, and the error has its first bytes",
    arguments: ["HTTP/1.1 400 Bad Request\r\n\r\nno", "SSH"], [true, false])
  func otherProtocol(text: String, closes: Bool) async throws {
    // With less than a frame header, this is known only at the end.
    guard closes || text.utf8.count >= 9 else { return }
    let server = try await TestServer.start(saying: Array(text.utf8), thenClosing: closes)
    let error = await connectingError(server.port)
    guard case .notHTTP2(let bytes) = error else {
      Issue.record("\(error as Any)")
      return
    }
    #expect(String(buffer: bytes) == text)
  }

  @Test("A cancelled task stops immediately")
  func cancelled() async throws {
    let server = try await TestServer.start(saying: [], thenClosing: false)
    let port = server.port
    let task = Task { await connectingError(port) }
    task.cancel()
    let error = await task.value
    guard case .cancelled = error else {
      Issue.record("\(error as Any)")
      return
    }
  }

  @Test("A socket file can be used as an address")
  func unixSocket() async throws {
    let folder = TemporaryFolder()
    let server = try await TestServer.start(unixPath: folder.file("s"), Behaviours.echo)
    defer { withExtendedLifetime(server) {} }
    let connection = try await GRPCConnection.connect(
      to: GRPCTarget(.unix(path: folder.file("s")), authority: "localhost"),
      on: MultiThreadedEventLoopGroup.singleton.next(), timeout: .seconds(5))
    let answer = try await connection.unary(path: "/a/b", message: ByteBuffer(string: "hello"))
    #expect(answer == ByteBuffer(string: "hello"))
  }
}

/// Each cause of a TLS failure has its own error.
@Suite(.timeLimit(.minutes(3))) struct TLSConnectingTests {
  private static func context(
    _ pair: TestCertificates.Pair, clientAuthority: TestCertificates.Pair? = nil
  ) throws -> NIOSSLContext {
    var configuration = TLSConfiguration.makeServerConfiguration(
      certificateChain: try NIOSSLCertificate.fromPEMFile(pair.certificate).map { .certificate($0) },
      privateKey: .privateKey(try NIOSSLPrivateKey(file: pair.key, format: .pem)))
    configuration.applicationProtocols = ["h2"]
    if let clientAuthority {
      configuration.certificateVerification = .noHostnameVerification
      configuration.trustRoots = .certificates(try NIOSSLCertificate.fromPEMFile(clientAuthority.certificate))
    }
    return try NIOSSLContext(configuration: configuration)
  }

  private static func clientContext(trusting authority: TestCertificates.Pair) throws -> NIOSSLContext {
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.trustRoots = .certificates(try NIOSSLCertificate.fromPEMFile(authority.certificate))
    configuration.applicationProtocols = ["h2"]
    return try NIOSSLContext(configuration: configuration)
  }

  @Test("A trusted server can be called over TLS")
  func trusted() async throws {
    let certificates = TestCertificates.shared
    let server = try await TestServer.start(tls: Self.context(certificates.server), Behaviours.echo)
    let connection = try await connect(to: server.port, tls: Self.clientContext(trusting: certificates.authority))
    let answer = try await connection.unary(path: "/a/b", message: ByteBuffer(repeating: 7, count: 300_000))
    #expect(answer.readableBytes == 300_000)
  }

  @Test(
    "The error has the reason if a certificate is expired, or has an unknown authority or a wrong name",
    arguments: [
      ("otherauthority", "server", "CERTIFICATE_VERIFY_FAILED"), ("authority", "expired", "CERTIFICATE_VERIFY_FAILED"),
      ("authority", "wrongname", "ailed"),
    ])
  func untrusted(authority: String, server: String, text: String) async throws {
    let certificates = TestCertificates.shared
    let pairs = ["server": certificates.server, "expired": certificates.expired, "wrongname": certificates.wrongName]
    let authorities = ["authority": certificates.authority, "otherauthority": certificates.otherAuthority]
    let peer = try await TestServer.start(tls: Self.context(pairs[server]!), Behaviours.echo)
    let error = try await connectingError(peer.port, tls: Self.clientContext(trusting: authorities[authority]!))
    guard case .tlsFailed(let cause, let certificate) = error else {
      Issue.record("\(error as Any)")
      return
    }
    #expect("\(cause)".contains(text))
    #expect(certificate != nil)
  }

  @Test("A missing client certificate is reported, in TLS 1.3 after the handshake")
  func certificateRequired() async throws {
    let certificates = TestCertificates.shared
    let server = try await TestServer.start(
      tls: Self.context(certificates.server, clientAuthority: certificates.authority), Behaviours.echo)
    let error = try await connectingError(server.port, tls: Self.clientContext(trusting: certificates.authority))
    guard case .tlsFailed(let cause, let certificate) = error else {
      Issue.record("\(error as Any)")
      return
    }
    #expect("\(cause)".contains("CERTIFICATE_REQUIRED"))
    #expect(certificate != nil)
  }

  @Test("The server uses plain text, but the client expects TLS")
  func plainServer() async throws {
    let server = try await TestServer.start(saying: Array("HTTP/1.1 400 Bad Request\r\n\r\n".utf8), thenClosing: false)
    let error = try await connectingError(
      server.port, tls: Self.clientContext(trusting: TestCertificates.shared.authority))
    guard case .tlsFailed(let cause, nil) = error else {
      Issue.record("\(error as Any)")
      return
    }
    #expect("\(cause)".contains("WRONG_VERSION_NUMBER"))
  }

  @Test("The server uses TLS, but the client expects plain text")
  func tlsServer() async throws {
    let server = try await TestServer.start(tls: Self.context(TestCertificates.shared.server), Behaviours.echo)
    let error = await connectingError(server.port)
    switch error {
    case .notHTTP2(let bytes): #expect(bytes.getInteger(at: 0, as: UInt8.self) == 0x15)
    case .closedDuringHandshake: break
    default: Issue.record("\(error as Any)")
    }
  }
}

enum Behaviours {
  /// Returns every message.
  static let echo: TestServer.Behaviour = { event, codec in
    switch event {
    case .message(let id, let message):
      codec.consume(id, messageSize: message.readableBytes)
      codec.send(message, on: id)
    case .requestEnded(let id): codec.finish(id, GRPCStatus(.ok, ""))
    default: break
    }
  }
}

/// Knows the addresses of every name.
private struct FixedResolver: Resolver, Sendable {
  /// The addresses differ by port, because macOS has only one loopback address.
  let ports: [Int]
  let loop: any EventLoop

  func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    loop.makeCompletedFuture { try ports.map { try SocketAddress(ipAddress: "127.0.0.1", port: $0) } }
  }

  func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    loop.makeSucceededFuture([])
  }

  func cancelQueries() {}
}

/// A listener whose queue is full. The system then ignores further connections.
private final class FullQueue {
  private let sockets: [CInt]

  init(port: Int) throws {
    let address = try SocketAddress(ipAddress: "127.0.0.1", port: port)
    #if canImport(Darwin)
      let stream = SOCK_STREAM
    #else
      let stream = Int32(SOCK_STREAM.rawValue)
    #endif
    let sockets = (0..<4).map { _ in socket(AF_INET, stream, 0) }
    self.sockets = sockets
    // A connection of an earlier test run may still be closing on this port.
    var isReusable: Int32 = 1
    setsockopt(sockets[0], SOL_SOCKET, SO_REUSEADDR, &isReusable, socklen_t(MemoryLayout<Int32>.size))
    try address.withSockAddr { address, size in
      guard bind(sockets[0], address, socklen_t(size)) == 0, listen(sockets[0], 1) == 0 else {
        throw IOError(errnoCode: errno, reason: "listen")
      }
      for client in sockets.dropFirst() {
        _ = fcntl(client, F_SETFL, O_NONBLOCK)
        _ = connect(client, address, socklen_t(size))
      }
    }
  }

  deinit { for socket in sockets { close(socket) } }
}
