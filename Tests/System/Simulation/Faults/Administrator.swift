import EtcdAPI
import EtcdServer

/// Moves the leadership and changes the membership by requests to random nodes, which may fail.
enum Administrator {
  private static let largestCluster = 7

  static func moveLeadership(of cluster: Cluster) {
    guard let leader = cluster.leader, let target = cluster.world.pick(cluster.machines)?.member else { return }
    var request = MoveLeaderRequest()
    request.targetID = target
    send(request, to: leader, of: cluster) { node, request, then in node.moveLeader(request, by: .root, then: then) }
  }

  static func changeMembership(of cluster: Cluster) {
    let world = cluster.world
    guard let machine = world.pick(cluster.running), let member = world.pick(cluster.machines)?.member else { return }
    switch world.number(in: 0..<4) {
    case 0..<2 where cluster.machines.count < largestCluster:
      var request = MemberAddRequest()
      request.peerUrls = [Machine.peerURL(cluster.machines.count + 1)]
      request.isLearner = world.chance(0.6)
      send(request, to: machine, of: cluster) { node, request, then in node.memberAdd(request, by: .root, then: then) }
    case 2:
      var request = MemberPromoteRequest()
      request.id = member
      send(request, to: machine, of: cluster) { node, request, then in
        node.memberPromote(request, by: .root, then: then)
      }
    default:
      var request = MemberRemoveRequest()
      request.id = member
      send(request, to: machine, of: cluster) { node, request, then in
        node.memberRemove(request, by: .root, then: then)
      }
    }
  }

  /// Starts a machine for each member that doesn't have one yet.
  static func startNewMembers(of cluster: Cluster) {
    requestMembers(cluster.world.pick(cluster.running)) { clusterID, members in
      let newURL = Machine.peerURL(cluster.machines.count + 1)
      guard members.contains(where: { $0.peerUrls == [newURL] }) else { return }
      cluster.start(cluster.add(.joining(clusterID: clusterID, members: members)))
    }
  }

  static func requestMembers(_ machine: Machine?, then: @escaping @Sendable (UInt64, [Member]) -> Void) {
    guard let process = machine?.process, let node = process.node else { return }
    process.runtime.perform {
      node.answer(.members) { result in
        guard case .success(.members(let clusterID, let members)) = result, !process.runtime.isEnded else { return }
        then(clusterID, members)
      }
    }
  }

  static func requestHash(_ machine: Machine, at revision: Int64, then: @escaping @Sendable (UInt32) -> Void) {
    guard let process = machine.process, let node = process.node else { return }
    process.runtime.perform {
      node.answer(.hashKV(revision: revision)) { result in
        if case .success(.hashKV(let response)) = result { then(response.hash) }
      }
    }
  }

  private static func send<Request: Sendable, Response: Sendable>(
    _ request: Request, to machine: Machine, of cluster: Cluster,
    _ call: @escaping @Sendable (EtcdNode, Request, @escaping EtcdNode.Completion<Response>) -> Void
  ) {
    guard let process = machine.process, let node = process.node else { return }
    let words = "\(request)".split(whereSeparator: \.isWhitespace).joined(separator: " ")
    cluster.world.log("\(machine.name) receives \(words)")
    process.runtime.perform {
      call(node, request) { result in
        let outcome =
          switch result {
          case .success: "done";
          case .failure(let error): error.message
          }
        cluster.world.log("\(machine.name) responds to \(words): \(outcome)")
      }
    }
  }
}
