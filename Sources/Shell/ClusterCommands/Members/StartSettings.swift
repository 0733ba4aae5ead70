import EtcdAPI
import Diagnosis
import GoText
import ShellCore

/// The environment variables with which a new member joins its cluster.
struct StartSettings {
  private(set) var variables: [(name: String, value: String)] = []

  /// - Parameters:
  ///   - peerURLs: nil omits them, as `member add` of the v2 API did.
  ///   - cluster: the peer URLs of all members, including the new one.
  init(name: String, peerURLs: [String]?, cluster: [(name: String, urls: [String])]) {
    let pairs = cluster.flatMap { member in member.urls.map { "\(member.name)=\($0)" } }
    variables.append(("ETCD_NAME", name))
    variables.append(("ETCD_INITIAL_CLUSTER", pairs.joined(separator: ",")))
    if let peerURLs { variables.append(("ETCD_INITIAL_ADVERTISE_PEER_URLS", peerURLs.joined(separator: ","))) }
    variables.append(("ETCD_INITIAL_CLUSTER_STATE", "existing"))
  }

  /// The settings for a learner that has been added to the cluster.
  init(for new: Member, named name: String, in cluster: Observation) {
    // The names in the initial cluster only have to be unique: etcd matches the entries to members by peer URL.
    func uniqueName(of member: Member) -> String {
      if member.id == new.id { return name }
      if member.name == name { return memberText(member.id) }
      return cluster.commandArgument(for: member)
    }
    self.init(name: name, peerURLs: new.peerUrls, cluster: cluster.members.map { (uniqueName(of: $0), $0.peerUrls) })
  }

  /// Assignments to paste into a shell. Values get double quotes when imitating etcdctl, or whenever that is safe.
  func lines(for audience: Audience) -> [String] {
    variables.map { name, value in
      let usesDoubleQuotes = audience == .etcdctl || Self.isSafeInDoubleQuotes(value)
      return "\(name)=\(usesDoubleQuotes ? GoValue.quoted(value) : shellQuoted(value.utf8))"
    }
  }

  /// Inside double quotes, a shell still expands `$`, backticks and `!`, and doesn't decode Go's escape sequences.
  private static func isSafeInDoubleQuotes(_ value: String) -> Bool {
    value.unicodeScalars.allSatisfy { $0.isPrintable && !"$`!".unicodeScalars.contains($0) }
  }

  /// The variables as `NAME=value` without quotes, as `env` takes them.
  var assignments: [String] { variables.map { "\($0)=\($1)" } }
}
