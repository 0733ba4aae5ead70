import EtcdAPI

/// Compares a joining member's `--initial-cluster` with the actual members, so that it can't join the wrong cluster.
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

  /// Whether the flag lists a majority of the members, and no unknown URL. A partial list is accepted because the list
  /// that `member add` printed is incomplete if a script has added another member since.
  private var listsMajority: Bool {
    let urls = Set(listed.joined())
    let listedCount = members.count { urls.isSuperset(of: $0.peerUrls) }
    return urls.isSubset(of: members.flatMap(\.peerUrls)) && listedCount > members.count / 2
  }
}
