import EtcdAPI

/// The remaining steps of adding a member as a learner, possibly to replace another member. They are derived from the
/// member list alone, so an interrupted run can be resumed without any saved state.
///
///     at the same URL, or if the old member is unavailable    remove, add, start, promote
///     at a new URL, if the old member is healthy              add, start, promote, remove
package struct Replacement: Sendable {
  /// A shorter hexadecimal argument is more likely to be a name than a member ID.
  private static let idLengthMin = 13

  package let name: String
  package let urls: [String]
  /// The member to remove.
  package private(set) var old: Member?
  /// The new member, if it has been added already.
  package private(set) var new: Member?
  package private(set) var removesFirst = false
  package private(set) var promotes = true
  package private(set) var warnings: [String] = []
  package private(set) var notes: [String] = []

  package var needsStarting: Bool { new?.name.isEmpty ?? true }  // A member has no name until its first start.

  /// Plans an addition without a removal.
  package init(adding name: String, at urls: [String], promoting promotes: Bool, in observation: Observation)
    throws(EtcdError)
  {
    self.name = name
    self.urls = urls
    self.promotes = promotes
    try Self.checkArePeerURLs(urls, observation)
    new = observation.member(at: urls)
    if let new, !new.name.isEmpty, new.name != name { throw Self.urlInUse(by: new) }
    if let existing = observation.members.first(where: { $0.name == name }), new == nil {
      throw Self.refusal(
        "a member named \(name) already exists",
        remedy: "choose another name, or move the existing member to the new URL with the following command",
        run: ["member replace \(observation.commandArgument(for: existing)) \(Self.text(urls))"])
    }
    try Self.checkQuorum(observation)
    if new == nil, let unavailable = observation.unavailableVotersText() {
      warnings = ["\(unavailable), so etcd may refuse to add a member"]
    }
  }

  /// Plans the replacement of a member.
  ///
  /// - Parameters:
  ///   - nameOrID: identifies the old member.
  ///   - urls: the new member's peer URLs; nil to keep the old ones.
  ///   - newName: nil to keep the old name.
  package init(of nameOrID: String, at urls: [String]?, named newName: String? = nil, in observation: Observation)
    throws(EtcdError)
  {
    try Self.checkQuorum(observation)
    if let urls { try Self.checkArePeerURLs(urls, observation) }
    let memberAtURL = urls.flatMap(observation.member(at:))
    guard let member = try Self.oldMember(nameOrID, memberAtURL: memberAtURL, in: observation) else {
      // An interrupted run may already have removed the old member, so continue with the learner that it added.
      let learner = try Self.learner(replacing: nameOrID, at: urls, in: observation)
      self.urls = learner.peerUrls
      new = learner
      if learner.name.isEmpty {
        name = newName ?? nameOrID
        warnings = Self.warnings(assuming: learner, replaces: nameOrID)
      } else {
        name = learner.name
      }
      return
    }
    name = newName ?? member.title
    self.urls = urls ?? member.peerUrls
    promotes = !member.isLearner || observation.lacksVoter  // A permanent learner is replaced by another learner.
    if urls == nil || memberAtURL == member {
      try planInPlace(of: member, isURLGiven: urls != nil, observation)
    } else {
      if let memberAtURL, !memberAtURL.name.isEmpty, memberAtURL.name != name { throw Self.urlInUse(by: memberAtURL) }
      old = member
      new = memberAtURL
      // Remove the old member first if it is down or a learner, because etcd would refuse to add another. Do the same
      // during a CORRUPT alarm, because a corrupt member should not keep serving.
      removesFirst = !observation.works(member) || member.isLearner || observation.isRaised(.corrupt)
    }
    if let old { try checkRemoval(of: old, observation) }
  }

  private static func oldMember(_ nameOrID: String, memberAtURL: Member?, in observation: Observation) throws(EtcdError)
    -> Member?
  {
    var matches = observation.members.filter { $0.id == UInt64(nameOrID, radix: 16) }
    if matches.isEmpty, !nameOrID.isEmpty { matches = observation.members.filter { $0.name == nameOrID } }
    // Exclude the member at the new URL, because the old and the new member have the same name during a move.
    if matches.count > 1 { matches.removeAll { $0 == memberAtURL } }
    guard matches.count <= 1 else {
      let ids = matches.map { memberText($0.id) }
      throw refusal(
        "\(matches.count) members are called \(nameOrID)", remedy: "specify the member by its ID: \(list(ids))")
    }
    return matches.first
  }

  private static func warnings(assuming learner: Member, replaces nameOrID: String) -> [String] {
    var warnings = [
      "there is no member \(nameOrID), so the learner at \(text(learner.peerUrls)) is assumed to be its replacement"
    ]
    if nameOrID.count >= idLengthMin, UInt64(nameOrID, radix: 16) != nil {
      warnings.append(
        """
        the old member's name is no longer known, so its ID will be used as the new member's name; to avoid this, \
        specify the old name instead of the ID
        """)
    }
    return warnings
  }

  /// Plans a replacement at the member's own peer URL, or resumes one whose learner only needs to be promoted.
  private mutating func planInPlace(of member: Member, isURLGiven: Bool, _ observation: Observation) throws(EtcdError) {
    let condition = observation.condition(of: member)
    let isIntact = !observation.corruptMembers.contains(member) && condition != .foreign
    // While a learner receives its snapshot, it responds only to its peers.
    let isRunning = condition.isResponding || observation.isHeardByPeers(member) == true
    let canCatchUp = isIntact && (isRunning || member.name.isEmpty)  // A member has no name until its first start.
    if member.isLearner, promotes, canCatchUp {
      new = member
      warnings = [
        """
        \(member.title) is a learner, probably from an interrupted replacement, so it will be promoted instead of \
        replaced
        """
      ]
      return
    }
    // Repeating the command that moved a member must not destroy that member.
    if isURLGiven, isIntact, condition == .serving {
      throw Self.refusal(
        "nothing to replace: \(member.title) is healthy and already has the peer URL \(Self.text(urls))",
        remedy: "to discard the member's data and replace it anyway, omit the URL",
        run: ["member replace \(observation.commandArgument(for: member))"])
    }
    old = member
    removesFirst = true
  }

  /// Rejects a removal that would lose quorum or make etcd refuse the new member, and warns about lesser risks.
  private mutating func checkRemoval(of old: Member, _ observation: Observation) throws(EtcdError) {
    let message = "\(old.title) can't be replaced now"
    let others = observation.members.filter { $0.id != old.id && $0.id != new?.id }
    let otherVoters = others.filter { !$0.isLearner }
    if removesFirst, otherVoters.isEmpty {
      throw Self.refusal(
        "\(old.title) is the only voting member, so its data would be lost",
        remedy: "specify a new peer URL, so that the new member can join before the old member is removed")
    }
    // Refuse if any voter besides the old and the new member is unavailable.
    if let unavailable = observation.unavailableVotersText(except: old.id), !otherVoters.allSatisfy(observation.works) {
      throw Self.refusal(
        message, cause: "\(unavailable), and etcd refuses to add a member while another member is unavailable",
        remedy: """
          bring the unavailable members back first. If a member is permanently lost, remove it with `member remove` \
          and add it back later
          """)
    }
    if new == nil, let learner = others.first(where: \.isLearner) {
      let argument = observation.commandArgument(for: learner)
      let promotion =
        observation.works(learner)
        ? "promote the learner with `member promote \(argument)`" : "start and promote the learner"
      throw Self.refusal(
        message, cause: "\(learner.title) is a learner, and by default etcd allows only one learner at a time",
        remedy: "first \(promotion), or remove it with `member remove \(argument)`")
    }
    if removesFirst, let obstacle = observation.obstacle(toRemoving: old) {
      throw Self.refusal(message, cause: obstacle)
    }
    let corrupt = observation.corruptMembers
    if !corrupt.isEmpty, !corrupt.contains(old) {
      let names = proseList(corrupt.map(\.title))
      warnings.append(
        """
        the CORRUPT alarm was raised for \(names), not for \(old.title). The new member will copy the leader's data, \
        so make sure that the leader is not corrupt
        """)
    }
    if removesFirst, !old.isLearner, otherVoters.count <= 2 {
      notes.append("the cluster will have no fault tolerance until the new member is promoted")
    }
  }

  /// The learner that an interrupted run added to replace a member. It has no name until it has started.
  private static func learner(replacing nameOrID: String, at urls: [String]?, in observation: Observation)
    throws(EtcdError) -> Member
  {
    let unstarted = observation.members.filter { $0.isLearner && $0.name.isEmpty }
    if let urls {
      if let learner = observation.member(at: urls), learner.isLearner { return learner }
    } else if let learner = unstarted.only, observation.lacksVoter {
      return learner
    }
    throw memberNotFound(nameOrID, at: urls, in: observation)
  }

  private static func memberNotFound(_ nameOrID: String, at urls: [String]?, in observation: Observation) -> EtcdError {
    let error = refusal(
      "there is no member \(nameOrID)", cause: "the members are \(list(observation.members.map(\.title)))")
    if let urls {
      return error.explained(
        remedy: "if the member was already removed, continue by adding its replacement",
        run: ["member add \(nameOrID) \(text(urls)) --wait"])
    }
    if let learner = observation.members.first(where: \.isLearner) {
      let name = learner.name.needsNoQuoting ? learner.name : nameOrID
      let urls = text(learner.peerUrls)
      return error.explained(
        remedy: "if the learner at \(urls) is meant to replace \(nameOrID), finish adding that learner",
        run: ["member add \(name) \(urls) --wait"])
    }
    return error.explained(
      remedy: "if the member was already removed, add its replacement with `member add \(nameOrID) URL --wait`")
  }

  private static func checkArePeerURLs(_ urls: [String], _ observation: Observation) throws(EtcdError) {
    for member in observation.members {
      guard let url = urls.first(where: member.clientUrls.contains) else { continue }
      throw refusal(
        "\(url) is the client URL of \(member.title)",
        remedy: "specify a peer URL instead; the peer URL of \(member.title) is \(text(member.peerUrls))")
    }
  }

  private static func checkQuorum(_ observation: Observation) throws(EtcdError) {
    guard observation.serving.isEmpty else { return }
    throw refusal(
      "cannot change the membership, because the cluster has no quorum",
      cause: observation.unavailableVotersText())
  }

  private static func urlInUse(by member: Member) -> EtcdError {
    refusal(
      "\(text(member.peerUrls)) belongs to \(member.title)", remedy: "specify a peer URL that no other member uses")
  }

  private static func refusal(
    _ message: String, cause: String? = nil,
    remedy: String = "see `status` for details", run commands: [SuggestedCommand] = []
  ) -> EtcdError {
    EtcdError(.failedPrecondition, message, cause: cause, remedy: remedy, run: commands)
  }

  private static func text(_ urls: [String]) -> String { urls.joined(separator: ",") }
}

extension Observation {
  /// True if the number of voters suggests that one was removed. Clusters normally have three or five.
  fileprivate var lacksVoter: Bool { voterCount.isMultiple(of: 2) || voterCount == 1 }
}
