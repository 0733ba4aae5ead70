import EtcdAPI

extension LabQuorum {
  /// Determines whether the network allows a quorum. A leader needs connections in both directions with more than half
  /// of the voters, itself included.
  ///
  ///     connections:      node-1 -- node-2 -- node-3      node-4
  ///     voters reached:     2         3         2           1       node-2 reaches 3 of 4, which is a quorum
  ///
  /// - Parameters:
  ///   - up: the running voters.
  ///   - leader: the leader, if known.
  init(voterCount: Int, up: [String], leader: String?, faults: Faults) {
    func votersReached(_ name: String) -> Int { up.count { $0 == name || faults.areConnected(name, $0) } }
    self.init(voterCount: voterCount, reachableCount: up.map(votersReached).max() ?? 0)
    // A sole voter counts as the leader whenever it is running, because it needs no other votes.
    let leader = voterCount == 1 ? up.first : leader
    guard let leader, up.contains(leader), votersReached(leader) >= neededCount else { return }
    self.leader = leader
    reachableCount = votersReached(leader)
  }
}
