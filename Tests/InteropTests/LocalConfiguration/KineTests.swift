import EtcdAPI
import GRPCWire
import NIOCore
import NIOPosix
import SwiftProtobuf
import TestSupport
import Testing

@Suite("kine", .timeLimit(.minutes(5)))
struct KineTests {
  @Test("etch says that the server is kine, instead of reporting a cluster without a leader")
  func isRecognised() async throws {
    let port = FreePort.pick()
    let server = KineImitation(url: "http://127.0.0.1:\(port)")
    let listener = try await Listener.bind(
      .host("127.0.0.1", port: Int(port)), calls: server, http: server, group: .singletonMultiThreadedEventLoopGroup)
    defer { Task { await listener.shutDown(within: .zero) } }
    let machine = StagedMachine()
    let connection = ["--endpoints", server.url]
    let snapshot = ["snapshot", "save", machine.root.file("backup.db")]
    for command in [["del", "a"], ["alarm", "list"], snapshot, ["defrag", "--rolling"], ["status"]] {
      let output = try await machine.etch(connection + command)
      let text = output.text + output.errorText
      #expect(output.status != 0 && text.contains("is kine") && !text.contains("unhealthy"), "\(command): \(output)")
    }
    try machine.prompt(connection).wait(for: "this server is kine")
  }
}

/// Responds as kine does: without IDs or a leader, and with an error for most requests.
private final class KineImitation: CallRouter, HTTPRouter {
  let url: String

  init(url: String) { self.url = url }

  func hasService(_ name: String) -> Bool { true }
  func open(_ call: ServerCall) -> (any CallReceiver)? { Responder(call, url: url) }
  func open(_ request: HTTPRequest, _ exchange: HTTPExchange) { exchange.refuse(404, "not found") }

  private final class Responder: CallReceiver {
    private let call: ServerCall
    private let url: String

    init(_ call: ServerCall, url: String) {
      self.call = call
      self.url = url
    }

    func received(_ message: ByteBuffer) {
      let member = Member.with {
        $0.name = "kine"
        $0.clientUrls = [url]
        $0.peerUrls = [url]
      }
      let response: any SwiftProtobuf.Message
      switch call.path {
      case RPCs.memberList.path: response = MemberListResponse.with { $0.members = [member] }
      case RPCs.status.path: response = StatusResponse.with { $0.version = "3.5.13" }
      case RPCs.range.path: response = RangeResponse.with { $0.header.revision = 1 }
      default: return call.finish(GRPCStatus(.unknown, "this request is not supported"))
      }
      call.send(keeping: try! response.serializedBytes())
      call.finish()
    }

    func receivedEnd() {}
  }
}
