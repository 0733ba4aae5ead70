import Essentials
import EtcdAPI
import EtcdServer
import EtcdState
import GRPCWire
import NIOCore
import ProtobufWire

/// Encodes questions as the requests that etcd's members send (server/lease/leasehttp, api/etcdhttp/peer.go,
/// corrupt.go), and decodes the answers.
extension PeerQuestion {
  var request: PeerRequest {
    switch self {
    case .renewLease(let id): post("/leases", ByteBuffer(LeaseKeepAliveRequest.with { $0.id = id }))
    case .timeToLive(let request): post("/leases/internal", ByteBuffer(wrapping: ByteBuffer(request)))
    case .promote(let id, let token):
      PeerRequest(
        method: .POST, path: "/members/promote/\(id)", headers: token.map { [("Authorization", $0)] } ?? [])
    case .hashKV(let revision):
      PeerRequest(
        method: .GET, path: "/members/hashkv", contentType: "application/json",
        content: ByteBuffer(string: "{\"revision\":\(revision)}"))
    case .members: PeerRequest(method: .GET, path: "/members")
    case .versions: PeerRequest(method: .GET, path: "/version")
    }
  }

  private func post(_ path: String, _ content: ByteBuffer) -> PeerRequest {
    PeerRequest(method: .POST, path: path, contentType: "application/protobuf", content: content)
  }

  /// Decodes the answer to this question. Throws if the member reports an error or sends an invalid response.
  func answer(in response: PeerResponse) throws(EtcdError) -> PeerAnswer {
    guard response.status == 200 else { throw error(in: response) }
    do {
      switch self {
      case .renewLease:
        let renewed = try LeaseKeepAliveResponse(serializedBytes: BufferBytes(response.content))
        return .leaseRenewed(timeToLive: renewed.ttl)
      case .timeToLive:
        guard let content = response.content.unwrapped else { break }
        return .timeToLive(try LeaseTimeToLiveResponse(serializedBytes: BufferBytes(content)))
      case .promote: return .promoted(try members(in: response))
      case .hashKV: return .hashKV(try json(HashKVAnswer.self, in: response).response)
      case .members:
        guard let id = response.headers["x-etcd-cluster-id"].first, let clusterID = UInt64(id, radix: 16) else { break }
        return .members(clusterID: clusterID, try members(in: response))
      case .versions:
        let versions = try json(VersionsAnswer.self, in: response)
        return .versions(server: versions.etcdserver, cluster: versions.etcdcluster)
      }
    } catch {
      // A decoding error is reported below, as an invalid response.
    }
    throw EtcdError(
      .internal, "the member sent an invalid response",
      cause: "the response to \(request.path) was: \(response.text.prefix(200))",
      remedy: "check that this is the peer URL of an etcd member")
  }

  private func members(in response: PeerResponse) throws -> [Member] {
    try json([StoredMember].self, in: response).map(\.member)
  }

  private func json<Value: Decodable>(_ type: Value.Type, in response: PeerResponse) throws -> Value {
    try JSONDecoder().decode(type, from: Data(response.content.readableBytesView))
  }

  private func error(in response: PeerResponse) -> EtcdError {
    let text = response.text
    switch (self, response.status) {
    case (.renewLease, 404), (.timeToLive, 404): return .leaseNotFound
    case (.promote, 404): return .memberNotFound
    case (_, 408): return .timeout
    default: break
    }
    // Peers send etcd's internal error texts. Map them to the "etcdserver: " errors that clients expect.
    let known: [EtcdError] = [.compacted, .futureRevision, .memberNotLearner]
    if let error = known.first(where: { $0.message == "etcdserver: " + text.dropping("membership: ") }) { return error }
    if text == "not a primary lessor" { return .notLeader }
    if text == EtcdError.memberStarting.message { return .memberStarting }
    if text.hasPrefix("etcdserver: ") { return EtcdError(.failedPrecondition, text) }
    return EtcdError(
      .unavailable, "the member rejected the request",
      cause: "the response to \(request.path) was: \(text)")
  }
}

/// The JSON body of a response to `/members/hashkv`.
struct HashKVAnswer: Codable {
  struct Header: Codable { var revision: Int64? }

  private enum CodingKeys: String, CodingKey {
    case header, hash
    case compactRevision = "compact_revision"
  }

  private var header: Header
  private var hash: UInt32?
  private var compactRevision: Int64?

  init(_ response: HashKVResponse) {
    header = Header(revision: response.header.revision)
    hash = response.hash
    compactRevision = response.compactRevision
  }

  var response: HashKVResponse {
    var response = HashKVResponse()
    response.header.revision = header.revision ?? 0
    response.hash = hash ?? 0
    response.compactRevision = compactRevision ?? 0
    return response
  }
}

private struct VersionsAnswer: Decodable {
  var etcdserver: String
  var etcdcluster: String
}

extension HTTPCaller {
  /// Tries a member's URLs in order until it answers. An answer from another cluster counts as a failure. It can occur
  /// because older releases answer the members of other clusters instead of refusing them.
  ///
  /// `failures` collects the errors of the URLs tried so far. `then` is called once, by the deadline.
  func ask(
    _ question: PeerQuestion, as identity: PeerIdentity, at urls: ArraySlice<EtcdURL>, until deadline: NIODeadline,
    failures: [String] = [], then: @escaping (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    guard let url = urls.first else {
      return then(
        .failure(
          EtcdError(
            .unavailable, "cannot connect to the member",
            cause: failures.isEmpty ? "its peer URLs are not known" : failures.joined(separator: "; "))))
    }
    var request = question.request
    request.headers += identity.headers()
    call(request, at: url, within: max(.zero, deadline - .now())) { result in
      let cause: String
      switch result {
      case .success(let response) where identity.isForeign(response.headers["x-etcd-cluster-id"].first):
        cause = "it belongs to another cluster"
      case .success(let response): return then(Result { () throws(EtcdError) in try question.answer(in: response) })
      case .failure(let failure): cause = "\(failure)"
      }
      self.ask(
        question, as: identity, at: urls.dropFirst(), until: deadline, failures: failures + ["\(url.text): \(cause)"],
        then: then)
    }
  }
}

extension StringProtocol {
  func dropping(_ prefix: String) -> SubSequence { hasPrefix(prefix) ? dropFirst(prefix.count) : self[...] }
}

extension ByteBuffer {
  /// Encodes a message whose only field is another message: leasepb's `LeaseInternalRequest` and
  /// `LeaseInternalResponse`.
  init(wrapping message: ByteBuffer) {
    self.init(bytes: ProtobufFields.Value.bytes(ArraySlice(message.readableBytesView)).field(1))
  }

  /// The inverse of ``init(wrapping:)``: the message in field 1, or nil if there is none.
  var unwrapped: ByteBuffer? {
    guard let fields = ProtobufFields(ArraySlice(readableBytesView)), let inner = fields[1]?.bytes else { return nil }
    return ByteBuffer(bytes: inner)
  }
}
