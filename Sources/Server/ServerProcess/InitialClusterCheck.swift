import EtcdAPI

/// Compares the `--initial-cluster` of a joining member with the cluster's members, so that it can't join the wrong one.
struct InitialClusterCheck {
  /// The peer URLs of each member in the flag, including the joining member.
  let listed: [[String]]
  let members: [Member]

  func run() throws(EtcdError) {
    if members.count == listed.count || listsMajority { return }
    throw .refusal(
      "error validating peerURLs: member count is unequal",
      remedy: """
        the cluster has \(members.count) members, but --initial-cluster lists \(listed.count): use the list that the \
        latest `member add` printed
        """)
  }

  /// A script may add the next member while this one is still starting, so the list that `member add` printed can be
  /// incomplete. It still identifies the cluster if it has most of the members, and nothing else.
  private var listsMajority: Bool {
    let urls = Set(listed.joined())
    let listedCount = members.count { urls.isSuperset(of: $0.peerUrls) }
    return urls.isSubset(of: members.flatMap(\.peerUrls)) && listedCount > members.count / 2
  }
}
