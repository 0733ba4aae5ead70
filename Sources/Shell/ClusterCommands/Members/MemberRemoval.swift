import Diagnosis
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

/// `member remove`, with a check of the quorum, and through another member than the one that leaves.
struct MemberRemoval {
  private let id: UInt64
  private let invocation: Invocation

  init(of id: UInt64, for invocation: Invocation) { (self.id, self.invocation) = (id, invocation) }

  func run() async throws -> MemberRemoveResponse {
    let request = MemberRemoveRequest.with { $0.id = id }
    guard invocation.session.conventions.helpsWithMembers else {
      return try await invocation.etcd.memberRemove(request)
    }
    let seen = await invocation.examiner(through: invocation.etcd).examine()
    if !invocation.asks, !invocation[Confirmation.yes], let loss = seen.lossOfQuorum(byRemoving: id) {
      throw ShellError(
        "removing \(seen.name(of: id)) would cost the quorum", cause: loss,
        remedy: "mend or remove the others first; --yes removes it all the same")
    }
    if let endpoint = seen.endpointForChange(avoiding: id) {
      return try await invocation.etcd.call(RPCs.memberRemove, request, at: endpoint)
    }
    let client = try await ClusterClient(for: invocation, after: seen)
    let endpoint = seen.serving.filter { $0.member?.id != id }.map(\.endpoint).first(where: client.learnt.contains)
    let result = await outcome { () async throws(EtcdError) in
      try await (endpoint == nil ? invocation.etcd : client.etcd).call(RPCs.memberRemove, request, at: endpoint)
    }
    await client.close()
    return try result.mapError { error in
      guard endpoint == nil, error.is(.stopped) else { return error }
      return error.explained(
        cause: "a member stops as soon as it is removed, so the removal may have worked",
        remedy: "see `member list` at another member")
    }.get()
  }
}
