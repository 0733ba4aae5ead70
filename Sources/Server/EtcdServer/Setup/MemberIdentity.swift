import Crypto

/// Computes IDs by etcd's rule, so that nodes of etch and etcd with the same settings have the same IDs
/// (server/etcdserver/api/membership).
public enum MemberIdentity {
  /// The first 8 bytes of SHA-1 over the sorted peer URLs and the cluster's token.
  public static func memberID(peerURLs: [String], clusterToken: String) -> UInt64 {
    truncatedSHA1(of: Array((peerURLs.sorted().joined() + clusterToken).utf8))
  }

  /// The first 8 bytes of SHA-1 over the sorted member IDs, 8 bytes each.
  package static func clusterID(memberIDs: [UInt64]) -> UInt64 {
    truncatedSHA1(of: memberIDs.sorted().flatMap { id in withUnsafeBytes(of: id.bigEndian) { Array($0) } })
  }

  private static func truncatedSHA1(of bytes: [UInt8]) -> UInt64 {
    Insecure.SHA1.hash(data: bytes).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
  }
}
