import Testing

@testable import EtcdClient

@Suite("The endpoint balancer")
struct EndpointBalancerTests {
  private let start = ContinuousClock.now

  private func at(_ milliseconds: Int) -> ContinuousClock.Instant { start + .milliseconds(milliseconds) }

  @Test("The next endpoint is tried in parallel after 250 ms without a response")
  func stagger() {
    var balancer = EndpointBalancer(count: 3)
    #expect(balancer.begin(at: at(0)) == [.connect(0), .wake(at: at(250))])
    #expect(balancer.wake(at: at(250)) == [.connect(1), .wake(at: at(500))])
    #expect(balancer.wake(at: at(500)) == [.connect(2)])
  }

  @Test("After a failure, the next endpoint is tried at once")
  func failover() {
    var balancer = EndpointBalancer(count: 3)
    _ = balancer.begin(at: at(0))
    #expect(balancer.failed(0, at: at(1)) == [.connect(1), .wake(at: at(251))])
    #expect(balancer.failed(1, at: at(2)) == [.connect(2)])
    balancer.connected(2)
    #expect(balancer.begin(at: at(3)) == [])
  }

  @Test("A round ends when all endpoints have failed; the next begins when the first is due")
  func exhaustion() {
    var balancer = EndpointBalancer(count: 2)
    _ = balancer.begin(at: at(0))
    _ = balancer.failed(0, at: at(1))
    #expect(balancer.failed(1, at: at(5)) == [.wake(at: at(101)), .allFailed])
    #expect(balancer.wake(at: at(101)) == [.connect(0)])
    #expect(balancer.failed(0, at: at(102)) == [.wake(at: at(105)), .allFailed])
    #expect(balancer.wake(at: at(105)) == [.connect(1)])
  }

  @Test("A round doesn't end while a slow endpoint is still connecting")
  func slowOne() {
    var balancer = EndpointBalancer(count: 2)
    _ = balancer.begin(at: at(0))
    _ = balancer.wake(at: at(250))
    #expect(balancer.failed(1, at: at(260)) == [.wake(at: at(360))])
    #expect(balancer.wake(at: at(360)) == [.connect(1)])
    balancer.connected(0)
  }

  @Test("The pause after a failure doubles from 100 ms to 0.8 s, and a success resets it")
  func backoff() {
    var balancer = EndpointBalancer(count: 1)
    var now = 0
    _ = balancer.begin(at: at(now))
    for rest in [100, 200, 400, 800, 800] {
      #expect(balancer.failed(0, at: at(now)) == [.wake(at: at(now + rest)), .allFailed])
      now += rest
      #expect(balancer.wake(at: at(now)) == [.connect(0)])
    }
    balancer.connected(0)
    balancer.left(0, at: at(now))
    #expect(balancer.begin(at: at(now)) == [.wake(at: at(now + 100))])
  }

  @Test("After a broken connection, the next endpoint is tried first, and the broken one after its pause")
  func leaving() {
    var balancer = EndpointBalancer(count: 3)
    _ = balancer.begin(at: at(0))
    balancer.connected(0)
    balancer.left(0, at: at(10))
    #expect(balancer.begin(at: at(10)) == [.connect(1), .wake(at: at(260))])
    #expect(balancer.failed(1, at: at(11)) == [.connect(2)])
    #expect(balancer.failed(2, at: at(12)) == [.wake(at: at(110)), .allFailed])
  }

  @Test("Leaving an endpoint that isn't in use changes nothing")
  func leavingAnother() {
    var balancer = EndpointBalancer(count: 2)
    _ = balancer.begin(at: at(0))
    balancer.connected(0)
    balancer.left(1, at: at(1))
    #expect(balancer.begin(at: at(1)) == [])
  }

  @Test("A user's command doesn't wait for an endpoint's pause")
  func ignoringBackoff() {
    var balancer = EndpointBalancer(count: 2)
    _ = balancer.begin(at: at(0))
    _ = balancer.failed(0, at: at(0))
    _ = balancer.failed(1, at: at(0))
    balancer.pause()
    #expect(balancer.begin(at: at(1), ignoringBackoff: true) == [.connect(0), .wake(at: at(251))])
  }

  @Test("A paused round continues when a connection is needed again")
  func pausing() {
    var balancer = EndpointBalancer(count: 1)
    _ = balancer.begin(at: at(0))
    _ = balancer.failed(0, at: at(0))
    balancer.pause()
    #expect(balancer.begin(at: at(50)) == [.wake(at: at(100))])
  }
}
