import Dispatch
import NIOCore
import NIOPosix
import Testing

@testable import GRPCTestSupport
@testable import GRPCWire

@Suite(.timeLimit(.minutes(3))) struct HostResolverTests {
  @Test("A lookup that hangs delays no other name, is shared by retries, and is not cached")
  func hangingLookup() async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let answer = DispatchSemaphore(value: 0)
    let lookups = Counter()
    func slowAddresses(port: Int) -> EventLoopFuture<[SocketAddress]> {
      let resolver = HostResolver(lookingUp: "slow.test", on: loop) { _ in
        answer.wait()
        return try ["::1", "127.0.0.\(lookups.add(1))"].map { try SocketAddress(ipAddress: $0, port: 0) }
      }
      return resolver.initiateAQuery(host: "slow.test", port: port)
    }
    let retries = (1...3).map(slowAddresses)
    let local = try await HostResolver(lookingUp: "localhost", on: loop).addresses.get()
    #expect(local.map(\.ipAddress).contains("127.0.0.1"))

    for _ in 1...4 { answer.signal() }
    for (port, retry) in zip(1..., retries) {
      #expect(try await retry.get() == [SocketAddress(ipAddress: "127.0.0.1", port: port)])
    }
    #expect(try await slowAddresses(port: 1).get().map(\.ipAddress) == ["127.0.0.2"])
  }
}
