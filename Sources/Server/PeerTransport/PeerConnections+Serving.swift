import Essentials
import EtcdAPI
import EtcdServer
import GRPCWire
import NIOCore

/// Serves other members at the peer ports, with etcd's paths, status codes and messages (rafthttp/http.go,
/// api/etcdhttp/peer.go).
extension PeerConnections {
  func answer(_ request: HTTPRequest, _ exchange: HTTPExchange) {
    let path = request.path
    switch path {
    case "/raft": receivePost(request, exchange)
    case "/raft/snapshot": receiveSnapshot(request, exchange)
    case "/raft/probing":
      let now = Date.now.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))
      exchange.respond(
        status: 200, headers: [("Content-Type", "text/plain; charset=utf-8")],
        body: ByteBuffer(string: "{\"OK\":true,\"Now\":\"\(now)\"}\n"))
    case "/downgrade/enabled":
      guard request.method == "GET" else { return exchange.refuseMethod(allowing: "GET") }
      // This member doesn't support downgrades of a cluster.
      exchange.respond(
        status: 200, headers: [clusterHeader, ("Content-Type", "text/plain")], body: ByteBuffer(string: "false"))
    case _ where path.hasPrefix("/raft/stream/"): openStream(request, exchange)
    default: answerQuestion(request, exchange)
    }
  }

  private var clusterHeader: (String, String) { ("X-Etcd-Cluster-ID", hexadecimal(context.identity.clusterID)) }

  private func refuse(
    _ request: HTTPRequest, for mismatch: PeerIdentity.Mismatch, _ exchange: HTTPExchange, _ headers: [(String, String)]
  ) {
    let sender = request.header("x-server-from") ?? ""
    context.warn(
      mismatch == .otherCluster ? "request cluster ID mismatch" : "failed to check version compatibility", of: sender,
      [
        "remote-addr": "\(request.peer.address?.description ?? "")",
        "remote-peer-server-version": "\(request.header("x-server-version") ?? "")",
        "remote-peer-cluster-id": "\(request.header("x-etcd-cluster-id") ?? "")",
        "local-member-cluster-id": "\(hexadecimal(context.identity.clusterID))",
      ])
    exchange.refuse(412, mismatch.rawValue, headers)
  }

  // MARK: Questions (requests outside of Raft, such as lease renewals)

  private func answerQuestion(_ request: HTTPRequest, _ exchange: HTTPExchange) {
    let question: PeerQuestion
    do throws(PeerQuestion.Refusal) {
      guard let asked = try PeerQuestion(request) else { return exchange.refuse(404, "404 page not found") }
      question = asked
    } catch {
      if error.status == 405 { return exchange.refuseMethod(allowing: error.text) }  // The text is the allowed method.
      return exchange.refuse(error.status, error.text, [clusterHeader])
    }
    if context.identity.isForeign(request.header("x-etcd-cluster-id")) {
      return refuse(request, for: .otherCluster, exchange, [clusterHeader])
    }
    guard let node = context.node else { return exchange.refuse(503, EtcdError.stopped.message) }
    let loop = exchange.eventLoop
    let headers = [clusterHeader]
    let bound = NIOLoopBound(exchange, eventLoop: loop)
    node.answer(question) { result in
      loop.execute {
        do throws(PeerQuestion.Refusal) {
          let (type, content) = try question.encode(result)
          bound.value.respond(status: 200, headers: headers + [("Content-Type", type)], body: content)
        } catch {
          bound.value.refuse(error.status, error.text, headers)
        }
      }
    }
  }

  // MARK: Messages

  /// Returns true if a request comes from this cluster and has a compatible version. Otherwise sends the refusal.
  /// Also remembers the URLs of an admitted sender that isn't known yet, so that it can be answered.
  private func admit(_ request: HTTPRequest, _ exchange: HTTPExchange, _ headers: [(String, String)]) -> Bool {
    do throws(PeerIdentity.Mismatch) {
      try context.identity.check(request)
    } catch {
      refuse(request, for: error, exchange, headers)
      return false
    }
    if let sender = request.header("x-server-from").flatMap({ UInt64($0, radix: 16) }) {
      addUnknownPeer(sender, at: request.header("x-peerurls"))
    }
    return true
  }

  private func receivePost(_ request: HTTPRequest, _ exchange: HTTPExchange) {
    guard request.method == "POST" else { return exchange.refuseMethod(allowing: "POST") }
    guard admit(request, exchange, [clusterHeader]) else { return }
    guard let message = try? RaftMessage(serializedBytes: BufferBytes(request.body)) else {
      return exchange.refuse(400, "error unmarshalling raft message", [clusterHeader])
    }
    guard message.to == context.identity.memberID else {
      context.warn("rejected Raft message to mismatch member", of: hexadecimal(message.from), [:])
      return exchange.refuse(412, PeerIdentity.wrongIDText, [clusterHeader])
    }
    guard let node = context.node, !refuseIfRemoved(message.from, node, exchange) else { return }
    context.metrics.receivedBytes[hexadecimal(message.from)].add(request.body.readableBytes)
    node.receive([message])
    exchange.respond(status: 204, headers: [clusterHeader])
    exchange.end()
  }

  /// Refuses the request, and returns true, if its sender has been removed from the cluster.
  private func refuseIfRemoved(_ member: UInt64, _ node: any NetworkNode, _ exchange: HTTPExchange) -> Bool {
    guard node.hasRemoved(member) else { return false }
    context.warn("rejected Raft message from removed member", of: hexadecimal(member), [:])
    exchange.refuse(403, "cannot process message from removed member", [clusterHeader])
    return true
  }

  private func receiveSnapshot(_ request: HTTPRequest, _ exchange: HTTPExchange) {
    guard request.method == "POST" else { return exchange.refuseMethod(allowing: "POST") }
    guard admit(request, exchange, [clusterHeader]) else { return }
    let sender = request.header("x-server-from").flatMap { UInt64($0, radix: 16) } ?? 0
    guard let node = context.node, !refuseIfRemoved(sender, node, exchange) else { return }
    let download = SnapshotDownload(from: sender, exchange, clusterHeader, context)
    if exchange.contentFollows {
      exchange.onContent = { part in download.receive(part) }
    } else {
      download.receive(request.body)
      download.receive(nil)  // Marks the end of the body.
    }
  }

  // MARK: Streams

  private func openStream(_ request: HTTPRequest, _ exchange: HTTPExchange) {
    let headers = [("X-Server-Version", EtcdRelease.version), clusterHeader]
    guard request.method == "GET" else { return exchange.refuseMethod(allowing: "GET") }
    guard admit(request, exchange, headers) else { return }
    let parts = request.path.split(separator: "/")  // /raft/stream/KIND/SENDER-ID
    guard parts.count == 4, let kind = StreamKind(rawValue: String(parts[2])) else {
      return exchange.refuse(404, "invalid path", headers)
    }
    guard let sender = UInt64(parts[3], radix: 16) else { return exchange.refuse(404, "invalid from", headers) }
    if let node = context.node, node.hasRemoved(sender) {
      context.warn("rejected stream from remote peer because it was removed", of: hexadecimal(sender), [:])
      return exchange.refuse(410, "removed member", headers)
    }
    guard let remote = member(sender) else {
      context.warn("failed to find remote peer in cluster", of: hexadecimal(sender), [:])
      return exchange.refuse(404, "error sender not found", headers)
    }
    guard request.header("x-raft-to") == hexadecimal(context.identity.memberID) else {
      context.warn(
        "ignored streaming request; ID mismatch", of: hexadecimal(sender),
        ["remote-peer-id-header": "\(request.header("x-raft-to") ?? "")"])
      return exchange.refuse(412, PeerIdentity.wrongIDText, headers)
    }
    exchange.respond(status: 200, headers: headers)
    remote.attach(kind, exchange)
  }
}
