import Essentials
import EtcdAPI
import EtcdServer
import EtcdState
import GRPCWire
import NIOCore

/// Decodes questions (requests outside of Raft) from other members, and encodes the answers like etcd.
extension PeerQuestion {
  /// The response to an invalid question, as etcd words it.
  struct Refusal: Error {
    var status: Int
    /// The response's body; for status 405, the allowed method.
    var text: String
  }

  /// - Returns: nil if the path is not one for questions.
  init?(_ request: HTTPRequest) throws(Refusal) {
    let path = String(request.path)
    let promotePrefix = "/members/promote/"
    func requireMethod(_ method: String) throws(Refusal) {
      if request.method != method { throw Refusal(status: 405, text: method) }
    }
    let unreadable = Refusal(status: 400, text: "error unmarshalling request")
    let content = BufferBytes(request.body)
    switch path {
    case "/leases":
      try requireMethod("POST")
      guard let renewal = try? LeaseKeepAliveRequest(serializedBytes: content) else { throw unreadable }
      self = .renewLease(renewal.id)
    case "/leases/internal":
      try requireMethod("POST")
      // etcd wraps this request, and its response, in an outer protobuf message.
      guard let bytes = request.body.unwrapped,
        let request = try? LeaseTimeToLiveRequest(serializedBytes: BufferBytes(bytes))
      else { throw unreadable }
      self = .timeToLive(request)
    case "/members":
      try requireMethod("GET")
      self = .members
    case "/members/hashkv":
      try requireMethod("GET")
      struct HashRequestBody: Decodable { var revision: Int64? }
      guard let body = try? JSONDecoder().decode(HashRequestBody.self, from: Data(request.body.readableBytesView))
      else {
        throw unreadable
      }
      self = .hashKV(revision: body.revision ?? 0)
    case "/version":
      try requireMethod("GET")
      self = .versions
    case _ where path.hasPrefix(promotePrefix):
      try requireMethod("POST")
      let id = path.dropFirst(promotePrefix.count)
      guard let member = UInt64(id) else { throw Refusal(status: 404, text: "member \(id) not found in cluster") }
      self = .promote(member, token: request.header("authorization"))
    default: return nil
    }
  }

  /// Encodes the node's answer as a content type and a body.
  func encode(_ result: Result<PeerAnswer, EtcdError>) throws(Refusal) -> (contentType: String, content: ByteBuffer) {
    let answer: PeerAnswer
    do throws(EtcdError) { answer = try result.get() } catch { throw refusal(for: error) }
    switch answer {
    case .leaseRenewed(let timeToLive):
      var response = LeaseKeepAliveResponse()
      if case .renewLease(let id) = self { response.id = id }
      response.ttl = timeToLive
      return ("application/protobuf", ByteBuffer(response))
    case .timeToLive(let response): return ("application/protobuf", ByteBuffer(wrapping: ByteBuffer(response)))
    case .promoted(let members), .members(_, let members):
      return json(members.map { StoredMember($0) }, end: "\n")
    case .hashKV(let response): return json(HashKVAnswer(response))
    case .versions(let server, let cluster):
      return ("application/json", ByteBuffer(string: EtcdNode.versions(server: server, cluster: cluster)))
    }
  }

  private func json(_ value: some Encodable, end: String = "") -> (contentType: String, content: ByteBuffer) {
    let encoder = JSONEncoder()
    encoder.outputFormatting = .withoutEscapingSlashes
    // Encoding strings and numbers can't fail.
    let data = try! encoder.encode(value)
    return ("application/json", ByteBuffer(bytes: data + Data(end.utf8)))
  }

  private func refusal(for error: EtcdError) -> Refusal {
    switch self {
    case .renewLease where error.is(.leaseNotFound), .timeToLive where error.is(.leaseNotFound):
      Refusal(status: 404, text: "lease not found")
    case .renewLease where error.is(.notLeader), .timeToLive where error.is(.notLeader):
      Refusal(status: 400, text: "not a primary lessor")
    case .renewLease where error.is(.timeout), .timeToLive where error.is(.timeout):
      Refusal(status: 408, text: "waiting for node to catch up its applied index has timed out")
    case .promote where error.is(.memberNotFound): Refusal(status: 404, text: "membership: ID not found")
    case .promote where error.is(.memberNotLearner):
      Refusal(status: 412, text: "membership: can only promote a learner member")
    case .promote where error.is(.timeout): Refusal(status: 408, text: error.message)
    case .promote where error.code == .failedPrecondition && !error.is(.notLeader):
      Refusal(status: 412, text: error.message)
    case .hashKV: Refusal(status: 400, text: String(error.message.dropping("etcdserver: ")))
    default: Refusal(status: 500, text: error.message)
    }
  }
}
