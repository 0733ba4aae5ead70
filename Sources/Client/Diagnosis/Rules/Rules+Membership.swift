import EtcdAPI

extension Rules {
  /// Warns if a cluster seems to have shrunk to one member. The given endpoints are the only evidence of its old size.
  static func lastMember(_ observation: Observation) -> [Finding] {
    let stale = observation.probes(.down).filter { $0.member == nil }
    guard stale.count >= 2, let member = observation.members.only, observation.works(member),
      !observation.isBehindProxy
    else { return [] }
    return [
      Finding(
        .staleEndpoint, .warning,
        "\(member.title) is the cluster's only member, and \(stale.count) other endpoints are not responding",
        remedy: "if you expect more members, keep their data, and check this member for --force-new-cluster")
    ]
  }

  static func membership(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    guard let voters = observation.voters, !observation.serving.isEmpty else { return [] }
    let isEven = voters.count.isMultiple(of: 2)
    let learners = observation.members.filter(observation.isReadyForPromotion)
    let isMemberJoining = observation.members.contains(where: \.name.isEmpty)
    if isEven, learners.isEmpty, !isMemberJoining {
      return [
        Finding(
          .evenVoters, .warning,
          """
          the cluster has an even number of voting members: \(voters.count) members have the same fault tolerance as \
          \(voters.count - 1)
          """,
          remedy: "add a member with `member add NAME URL --wait`")
      ]
    }
    return learners.enumerated().map { index, learner in
      let text = "\(learner.title) is still a learner, so it does not vote or add to the cluster's fault tolerance"
      // Suggest a promotion only if it makes the number of voters odd.
      if isEven, index == 0 {
        return Finding(
          .idleLearner, .warning, of: learner, text, remedy: "promote the learner to a voting member",
          run: ["member promote \(observation.commandArgument(for: learner))"])
      }
      return Finding(
        .idleLearner, .note, of: learner, text,
        remedy: """
          remove the learner if it is not needed. If you promote it, also add or remove a voting member to keep their \
          number odd
          """)
    }
  }
}

extension Observation {
  fileprivate func isReadyForPromotion(_ member: Member) -> Bool {
    guard member.isLearner, works(member) else { return false }
    guard let probe = reached.first(where: { $0.id == member.id }), let lag = lag(of: probe) else { return true }
    return lag <= Limits.lag
  }
}
