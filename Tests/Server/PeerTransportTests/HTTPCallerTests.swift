import EtcdAPI
import NIOCore
import NIOPosix
import Testing

@testable import PeerTransport

@Suite("Limits of requests to a peer", .timeLimit(.minutes(3)))
struct HTTPCallerTests {
  /// Makes requests all at once, and returns each response's text or failure.
  private func results(ofRequests count: Int, _ script: @escaping ScriptedServer.Script) async throws -> [String] {
    let server = try await ScriptedServer.start(script)
    defer { withExtendedLifetime(server) {} }
    let url = try EtcdURL("http://127.0.0.1:\(server.port)")
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    return try await loop.flatSubmit {
      let caller = HTTPCaller(Dialer(loop: loop, tls: nil), maxRunning: 2)
      let promises = (0..<count).map { _ in loop.makePromise(of: String.self) }
      for promise in promises {
        caller.call(PeerRequest(method: .GET, path: "/"), at: url, within: .seconds(60)) { result in
          switch result {
          case .success(let response): promise.succeed(String(response.text.prefix(100)))
          case .failure(let failure): promise.succeed("\(failure)")
          }
        }
      }
      return EventLoopFuture.whenAllSucceed(promises.map(\.futureResult), on: loop)
    }.get()
  }

  private static func response(_ content: String) -> String {
    "HTTP/1.1 200 OK\r\nContent-Length: \(content.utf8.count)\r\n\r\n" + content
  }

  @Test("Concurrent requests share a limited number of connections")
  func sharedConnections() async throws {
    let results = try await results(ofRequests: 50) { Self.response($0 == 1 ? "new" : "reused") }
    #expect(results.count { $0 == "new" } == 2)
    #expect(results.count { $0 == "reused" } == 48)
  }

  @Test("A failed request makes room for the next one")
  func failures() async throws {
    let results = try await results(ofRequests: 10) { _ in nil }
    #expect(Set(results) == ["\(PeerFailure.closed)"])
  }

  @Test("An oversized response is refused")
  func oversizedResponse() async throws {
    let mebibyte = String(repeating: "x", count: 1 << 20)
    let results = try await results(ofRequests: 1) { _ in Self.response(String(repeating: mebibyte, count: 64) + "x") }
    #expect(results == ["its response is larger than 64 MiB"])
  }
}
