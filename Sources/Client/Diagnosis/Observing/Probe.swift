import EtcdAPI
import Keyspace

/// The answers of one address, or the reason why it gave none.
package struct Probe: Sendable {
  /// A linearizable read, which a member can answer only together with a leader and a quorum.
  struct Read: Sendable {
    var took: Duration
    /// Nil if the user may not learn it.
    var revision: Int64?
  }

  package var endpoint: String
  /// False for an address from the member list.
  package var isGiven = true
  /// The member that answered, or that should have.
  package var member: Member?
  /// The IDs of whoever answered.
  var header: ResponseHeader?
  package var status: StatusResponse?
  /// Why there is no status.
  package var failure: EtcdError?
  /// The member list as it is known here. Only given endpoints are asked.
  var members: [Member] = []
  /// Nil if none was tried.
  var read: Result<Read, EtcdError>?
  /// The time of a request that goes through the log; nil if none was tried.
  var write: Result<Duration, EtcdError>?
  /// The quickest and the slowest of the calls. The first is left out unless it took longer than connecting explains.
  var times: ClosedRange<Duration>?
  /// The time of a slow answer that a second one has confirmed.
  var slowAnswer: Duration?
  /// False if the member has no address that may be called.
  var wasAsked = true
  /// The newest revision that any member had returned before the read began.
  var revisionSeenBefore: Int64 = 0
  /// The answer to a request for metrics at this address, whoever has given it; nil if there was no request.
  var firstPage: Result<MetricsPage, EtcdError>?
  package var metrics: MetricsPage?
  package var metricsFailure: EtcdError?
  package var time = ContinuousClock.now

  package var name: String { member?.title ?? endpoint }
  /// `node-a at http://10.0.0.1:2379`
  var place: String { name == endpoint ? name : "\(name) at \(endpoint)" }
  var id: UInt64? { header?.memberID ?? metrics?.memberID }
  var lastRead: Read? { try? read?.get() }
  /// True if the write was neither done nor refused.
  var isWriteUnanswered: Bool { if case .failure(let error)? = write { error.isSilence } else { false } }
  /// True if it has only taken too long.
  var mayAnswerLater: Bool { failure?.isFrozenServer == true }

  /// True if a server listens at this address, but this client can't or won't talk to it.
  var isInaccessible: Bool { [.certificate, .protocolMismatch, .unverified].contains(failure?.connectionProblem) }

  // Recent releases show their status only to root, but their metrics to everyone.

  package var isLearner: Bool { status?.isLearner ?? member?.isLearner ?? false }
  package var isLeader: Bool? {
    status.map { $0.leader == $0.header.memberID } ?? metrics?[.isLeader].map { $0 == 1 }
  }
  package var term: UInt64? { status?.raftTerm ?? header?.raftTerm }
  package var revision: Int64? { lastRead?.revision ?? status?.header.revision }
  package var version: String? { status?.version ?? metrics?.version }
  package var size: Int64? { status?.dbSize ?? number(.size) }
  package var sizeInUse: Int64? { status?.dbSizeInUse ?? number(.sizeInUse) }
  /// Before etcd 3.6, only the metrics have it.
  package var quota: Int64? { [status?.dbSizeQuota, number(.quota)].compactMap(\.self).first { $0 > 0 } }
  /// The share of the quota that the database takes.
  package var fullness: Double? { size.flatMap { size in quota.map { Double(size) / Double($0) } } }

  var lacksLeader: Bool {
    if lastRead != nil { return false }
    return status?.errors.contains(EtcdError.noLeader.message) ?? (metrics?[.hasLeader] == 0)
  }

  package func number(_ metric: Metric) -> Int64? { metrics?[metric].map(Int64.init(figure:)) }

  /// True for a member that etch serves. It reports the release of etcd that it follows.
  var isEtch: Bool { metrics?.isEtch ?? false }

  /// True if the member itself advertises this address.
  var isAdvertised: Bool { member?.hasAddress(endpoint) ?? false }
}

extension Member {
  /// The name, or the ID of a member that hasn't told its name yet.
  package var title: String { name.isEmpty ? memberText(id) : name }

  /// An embedded cluster's endpoints are its members' names.
  package func hasAddress(_ endpoint: String) -> Bool {
    let address = ClusterIdentity.address(endpoint)
    return name == address || clientUrls.contains { ClusterIdentity.address($0) == address }
  }
}

extension EtcdError {
  /// `connection refused`, and not `cannot reach etcd`.
  package var reason: String { cause ?? message }

  /// etcd refuses some calls with other codes than gRPC's own for it.
  package var isDenial: Bool { message.contains("permission denied") || message.contains("user name is empty") }

  var shortReason: String { isDenial ? "not permitted to this user" : reason }

  /// True if etcd has answered, but won't deal with this client.
  package var isRefusedAccess: Bool {
    isDenial || code == .unauthenticated
      || self.is(.authFailed, .notSupportedForLearner)
  }
}
