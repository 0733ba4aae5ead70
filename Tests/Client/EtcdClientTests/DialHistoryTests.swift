import Testing

@testable import EtcdClient

@Suite("The cause of a connection error during a retry")
struct DialHistoryTests {
  let start = ContinuousClock.now
  let wrongName = ConnectionFailure(cause: "wrong name", remedy: "", kind: .certificate)
  let sentNothing = ConnectionFailure(cause: "sent nothing", remedy: "", kind: .handshakeTimeout)

  @Test("A retry replaces the last failure only after the server has had time to respond")
  func retry() {
    var history = DialHistory()
    history.dialled(timeoutFailure: sentNothing)
    #expect(history.failure(at: start) == sentNothing)
    history.failed(wrongName, at: start)
    #expect(history.failure(at: start + .seconds(60)) == wrongName)
    history.dialled(timeoutFailure: sentNothing)
    let longestBackoff = EndpointBalancer.backoff * (1 << EndpointBalancer.backoffDoublingsMax)
    #expect(history.failure(at: start + longestBackoff + .seconds(1)) == wrongName)
    #expect(history.failure(at: start + .seconds(4)) == sentNothing)
  }

  @Test("A server that has begun to listen is not said to refuse connections")
  func startingServer() {
    var history = DialHistory()
    history.failed(ConnectionFailure(cause: "refused", remedy: "", kind: .refused), at: start)
    history.dialled(timeoutFailure: sentNothing)
    #expect(history.failure(at: start) == sentNothing)
  }
}
