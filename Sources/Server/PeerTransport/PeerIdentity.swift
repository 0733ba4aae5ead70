import EtcdAPI
import GRPCWire

/// The headers by which members identify themselves in every request (etcd's rafthttp).
struct PeerIdentity: Sendable {
  let clusterID: UInt64
  let memberID: UInt64
  /// The URLs at which other members reach this one.
  let peerURLs: [String]

  /// The reason for refusing a request, in the words that etcd's members look for.
  enum Mismatch: String, Error {
    case incompatibleVersion = "incompatible version"
    case otherCluster = "cluster ID mismatch"
  }

  /// The error text for a message that is addressed to another member ID, as when this member has taken over a URL.
  /// Without the refusal, the sender would attribute this member's answers to the URL's previous owner.
  static let wrongIDText = "to field mismatch"

  /// The oldest cluster version that this member supports, as in etcd 3.
  private static let minClusterVersion = "3.0.0"

  /// - Parameter member: the member that a stream is requested from.
  func headers(to member: UInt64? = nil) -> [(String, String)] {
    var headers = [
      ("X-Server-From", hexadecimal(memberID)), ("X-Server-Version", EtcdRelease.version),
      ("X-Min-Cluster-Version", Self.minClusterVersion), ("X-Etcd-Cluster-ID", hexadecimal(clusterID)),
      ("X-PeerURLs", peerURLs.joined(separator: ",")),
    ]
    if let member { headers.append(("X-Raft-To", hexadecimal(member))) }
    return headers
  }

  /// Whether an `X-Etcd-Cluster-ID` header names another cluster. A missing header is accepted, because joining members
  /// don't send it, and etcd often omits it.
  func isForeign(_ clusterHeader: String?) -> Bool { clusterHeader != nil && clusterHeader != hexadecimal(clusterID) }

  /// Checks another member's identity.
  func check(_ request: HTTPRequest) throws(Mismatch) {
    // A peer without version headers counts as etcd 2.0, which didn't send them.
    let peerVersion = MinorVersion(request.header("x-server-version") ?? "2.0.0")
    let peerMinimum = MinorVersion(request.header("x-min-cluster-version") ?? "2.0.0")
    guard let peerVersion, let peerMinimum, let ownVersion = MinorVersion(EtcdRelease.version),
      let ownMinimum = MinorVersion(Self.minClusterVersion), peerVersion >= ownMinimum, peerMinimum <= ownVersion
    else { throw .incompatibleVersion }
    if request.header("x-etcd-cluster-id") != hexadecimal(clusterID) { throw .otherCluster }
  }
}

/// Formats the ID of a member or cluster like etcd.
func hexadecimal(_ id: UInt64) -> String { String(id, radix: 16) }
