import Essentials
import EtcdAPI
import EtcdState

/// The members in the v2 store (server/etcdserver/api/membership).
extension V2Store {
  private struct RaftAttributes: Codable {
    var peerURLs: [String]?
    var isLearner: Bool?
  }

  private struct Attributes: Codable {
    var name: String?
    var clientURLs: [String]?
  }

  /// Creates a store that has nothing but the members and the cluster's version.
  init(_ membership: Membership) {
    let members = membership.members.map { member in
      let path = "/0/members/\(StoredMember.key(of: member.id))"
      let raft = RaftAttributes(peerURLs: member.peerUrls, isLearner: member.isLearner ? true : nil)
      let published = Attributes(name: member.name, clientURLs: member.clientUrls)
      return Node.folder(
        path, [.file("\(path)/raftAttributes", json(raft)), .file("\(path)/attributes", json(published))])
    }
    let removed = membership.removed.map { Node.file("/0/removed_members/\(StoredMember.key(of: $0))", []) }
    var cluster = [Node.folder("/0/members", members), .folder("/0/removed_members", removed)]
    let version = membership.clusterVersion
    if !version.isEmpty { cluster.append(.file("/0/version", Array(version.utf8))) }
    self.init(root: .folder("/", [.folder("/0", cluster), .folder("/1", [])]))
  }

  /// The members in the store; nil if any of them can't be decoded.
  var membership: Membership? {
    let cluster = root.children?["0"]?.children ?? [:]
    var members: [Member] = []
    for (key, node) in cluster["members"]?.children ?? [:] {
      guard let id = UInt64(key, radix: 16) else { return nil }
      // Skip the leftover of a member that published its name just after its removal: it has only `attributes`.
      guard let file = node.children?["raftAttributes"] else { continue }
      guard let raft = file.decoded(as: RaftAttributes.self) else { return nil }
      let published = node.children?["attributes"]?.decoded(as: Attributes.self)
      members.append(
        .with {
          $0.id = id
          $0.peerUrls = raft.peerURLs ?? []
          $0.isLearner = raft.isLearner ?? false
          $0.name = published?.name ?? ""
          $0.clientUrls = published?.clientURLs ?? []
        })
    }
    let removed = (cluster["removed_members"]?.children ?? [:]).keys.compactMap { UInt64($0, radix: 16) }
    return Membership(members: members, removed: removed, clusterVersion: cluster["version"]?.value ?? "")
  }
}

extension V2Store.Node {
  fileprivate func decoded<Value: Decodable>(as type: Value.Type) -> Value? {
    try? JSONDecoder().decode(type, from: Data(value.utf8))
  }
}
