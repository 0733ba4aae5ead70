import EtcdClient
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("Error messages of the client", .timeLimit(.minutes(2)))
struct ErrorTests {
  @Test("An unreachable endpoint is reported immediately")
  func refused() async throws {
    let port = FreePort.pick()
    let error = await failureOfGet(on: try RemoteEtcd("127.0.0.1:\(port)", command: .seconds(600)))
    #expect(error?.code == .unavailable)
    #expect(error?.message == "cannot reach etcd at 127.0.0.1:\(port)")
    #expect(error?.cause == "connection refused: no server is listening there")
    #expect(error?.remedy == "check that etcd is running and listens at this address, or pass another with --endpoints")
    #expect(error?.connectionProblem == .refused)
  }

  @Test("For several endpoints, the error has a reason for each")
  func allRefused() async throws {
    let silent = SilentListener()
    let (a, c) = (FreePort.pick(), unknownHost)
    let etcd = try RemoteEtcd("127.0.0.1:\(a)", "http://127.0.0.1:\(silent.port)", "\(c):2379", command: .seconds(2))
    let error = await failureOfGet(on: etcd)
    #expect(
      error?.message
        == "cannot reach etcd at any of 127.0.0.1:\(a), http://127.0.0.1:\(silent.port), \(c):2379")
    #expect(
      error?.cause == "127.0.0.1:\(a): connection refused: no server is listening there; "
        + "http://127.0.0.1:\(silent.port): the server accepted the connection but sent nothing; "
        + "\(c):2379: the name '\(c)' can't be resolved")
  }

  @Test("A server that accepts the connection but sends nothing")
  func silentServer() async throws {
    let silent = SilentListener()
    let error = await failureOfGet(on: try RemoteEtcd("127.0.0.1:\(silent.port)", command: .seconds(2)))
    #expect(error?.connectionProblem == .handshakeTimeout)
    withExtendedLifetime(silent) {}
  }

  @Test("A missing socket file")
  func noSocket() async throws {
    let error = await failureOfGet(on: try RemoteEtcd("unix:///nowhere/etcd.sock"))
    #expect(error?.message == "cannot reach etcd at unix:///nowhere/etcd.sock")
    #expect(error?.cause?.contains("no such file") == true, "\(error as Any)")
  }

  @Test("A forwarded port with no server behind it")
  func deadForward() async throws {
    let relay = try await Relay(to: 1)
    try await relay.cut()
    let error = await failureOfGet(on: try RemoteEtcd("127.0.0.1:\(relay.port)"))
    #expect(error?.cause == "the server closed the connection immediately")
    #expect(error?.remedy?.contains("check that etcd is running at the other end") == true)
    #expect(error?.connectionProblem == .network)
    withExtendedLifetime(relay) {}
  }
}
