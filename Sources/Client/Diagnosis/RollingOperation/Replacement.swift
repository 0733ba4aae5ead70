import EtcdAPI

/// The steps that are left of adding a member through a learner, perhaps in the place of another. They follow from the member
/// list alone, so an interrupted run needs no record.
///
///     at the same URL, or for a member that doesn't work    remove, add, start, promote
///     at a new URL, for one that works                      add, start, promote, remove
package struct Replacement: Sendable {
  package let name: String
  package let urls: [String]
  /// The member to remove.
  package private(set) var old: Member?
  /// The new member, if it has been added already.
  package private(set) var new: Member?
  package private(set) var removesFirst = false
  package private(set) var promotes = true
  package private(set) var warnings: [String] = []

  /// An addition without a removal.
  package init(adding name: String, at urls: [String], promoting promotes: Bool, in seen: Observation) throws(EtcdError)
  {
    (self.name, self.urls, self.promotes) = (name, urls, promotes)
    try Self.checkArePeerURLs(urls, seen)
    new = seen.member(at: urls)
    if let new, !new.name.isEmpty, new.name != name { throw Self.taken(by: new) }
    if let namesake = seen.members.first(where: { $0.name == name }), new == nil {
      throw Self.refusal(
        "there is a member \(name) already",
        remedy: "choose another name, or move it with `member replace \(seen.word(for: namesake)) \(Self.text(urls))`")
    }
    try Self.checkQuorum(seen)
    if new == nil, let absences = seen.absences() { warnings = ["\(absences), so etcd may refuse the addition"] }
  }

  /// - Parameters:
  ///   - word: the old member's name or ID.
  ///   - urls: the new member's peer URLs; nil for the old one's.
  ///   - newName: nil for the old one's.
  package init(of word: String, at urls: [String]?, named newName: String? = nil, in seen: Observation)
    throws(EtcdError)
  {
    try Self.checkQuorum(seen)
    try Self.checkArePeerURLs(urls ?? [], seen)
    var named = seen.members.filter { $0.id == UInt64(word, radix: 16) }
    if named.isEmpty { named = seen.members.filter { $0.name == word && !word.isEmpty } }
    let occupant = urls.flatMap(seen.member(at:))
    if named.count > 1 { named.removeAll { $0 == occupant } }
    guard named.count <= 1 else {
      throw Self.refusal(
        "\(named.count) members are called \(word)",
        remedy: "give the ID of one: \(Rules.list(named.map { memberText($0.id) }))")
    }
    guard let member = named.first else {
      let learner = try Self.learner(after: word, at: urls, in: seen)
      (name, self.urls, new) = (learner.name.isEmpty ? newName ?? word : learner.name, learner.peerUrls, learner)
      if learner.name.isEmpty {
        warnings = [
          "there is no member \(word), so the learner at \(Self.text(learner.peerUrls)) is taken for its replacement"
        ]
        if word.count > 12, UInt64(word, radix: 16) != nil {
          warnings.append(
            "the old member's name is not known any more; give it in place of the ID to have it in the settings")
        }
      }
      return
    }
    (name, self.urls) = (newName ?? member.title, urls ?? member.peerUrls)
    promotes = !member.isLearner || seen.lacksVoter
    if urls == nil || occupant == member {
      try planInPlace(of: member, isURLGiven: urls != nil, seen)
    } else {
      if let occupant, !["", name].contains(occupant.name) { throw Self.taken(by: occupant) }
      (old, new) = (member, occupant)
      // etcd adds no member while another is down, and a corrupt one should not go on serving.
      removesFirst = !seen.works(member) || member.isLearner || seen.isRaised(.corrupt)
    }
    if let old { try checkRemoval(of: old, seen) }
  }

  private mutating func planInPlace(of member: Member, isURLGiven: Bool, _ seen: Observation) throws(EtcdError) {
    let isSound = !seen.suspects.contains(member) && seen.condition(of: member) != .foreign
    // A learner that receives its snapshot answers only its peers.
    let runs = seen.condition(of: member).isAnswering || seen.isConnected(member) == true
    if member.isLearner, promotes, isSound, runs || member.name.isEmpty {
      new = member
      warnings = ["\(member.title) is a learner, as after an interrupted replacement, so it is only promoted"]
      return
    }
    // The line that has moved a member must not destroy it when it is repeated.
    if isURLGiven, isSound, seen.condition(of: member) == .serving {
      throw Self.refusal(
        "\(member.title) is at \(Self.text(urls)) already, and works",
        remedy: "to give it new data all the same, leave out the URL: member replace \(seen.word(for: member))")
    }
    (old, removesFirst) = (member, true)
  }

  /// Refuses a removal that costs the quorum, or after which etcd would refuse the addition.
  private mutating func checkRemoval(of old: Member, _ seen: Observation) throws(EtcdError) {
    let refused = "\(old.title) can't be replaced now"
    let others = seen.members.filter { $0.id != old.id && $0.id != new?.id }
    if removesFirst, !others.contains(where: { !$0.isLearner }) {
      throw Self.refusal(
        "\(old.title) is the only voting member, so its data would be lost",
        remedy: "give a new URL, at which the new member joins before the old one leaves")
    }
    if let absences = seen.absences(except: old.id), others.contains(where: { !$0.isLearner && !seen.works($0) }) {
      throw Self.refusal(
        refused, cause: "\(absences), and etcd adds no member meanwhile",
        remedy:
          "mend that first; take out a member that is lost for good with `member remove`, and add it again afterwards")
    }
    if new == nil, let learner = others.first(where: \.isLearner) {
      let word = seen.word(for: learner)
      let promotion = seen.works(learner) ? "`member promote \(word)`" : "start and promote it,"
      throw Self.refusal(
        refused, cause: "\(learner.title) is a learner, and etcd usually takes only one",
        remedy: "first \(promotion) or `member remove \(word)`")
    }
    if removesFirst, let obstacle = seen.obstacle(toRemoving: old) { throw Self.refusal(refused, cause: obstacle) }
    if !seen.suspects.isEmpty, !seen.suspects.contains(old) {
      warnings.append(
        "the alarm CORRUPT names \(Rules.list(seen.suspects.map(\.title))), and the new member gets the leader's data")
    }
    if removesFirst, !old.isLearner, others.count(where: { !$0.isLearner }) <= 2 {
      warnings.append("no other member may fail until the new one has been promoted")
    }
  }

  /// The learner that an interrupted run has added in the place of a member. It has no name until it has started.
  private static func learner(after word: String, at urls: [String]?, in seen: Observation) throws(EtcdError) -> Member
  {
    let waiting = seen.members.filter { $0.isLearner && $0.name.isEmpty }
    if let urls {
      if let learner = seen.member(at: urls), learner.isLearner { return learner }
    } else if waiting.count == 1, seen.lacksVoter {
      return waiting[0]
    }
    let learner = urls == nil ? seen.members.first(where: \.isLearner) : nil
    let name = learner.flatMap { $0.name.isPlainWord ? $0.name : nil } ?? word
    let place = (learner?.peerUrls ?? urls).map(text) ?? "URL"
    let condition = learner == nil ? "it has been removed already" : "the learner at \(place) is to take its place"
    throw refusal(
      "there is no member \(word)", cause: "the members are \(Rules.list(seen.members.map(\.title)))",
      remedy: "if \(condition), go on with `member add \(name) \(place) --wait`")
  }

  private static func checkArePeerURLs(_ urls: [String], _ seen: Observation) throws(EtcdError) {
    for member in seen.members {
      guard let url = urls.first(where: member.clientUrls.contains) else { continue }
      throw refusal(
        "\(url) is the client URL of \(member.title)", remedy: "give a peer URL; its own is \(text(member.peerUrls))")
    }
  }

  private static func checkQuorum(_ seen: Observation) throws(EtcdError) {
    guard seen.serving.isEmpty else { return }
    throw refusal("the members can't be changed without a quorum", cause: seen.absences(), remedy: "see `status`")
  }

  private static func taken(by member: Member) -> EtcdError {
    refusal("\(text(member.peerUrls)) belongs to \(member.title)", remedy: "give another URL")
  }

  private static func refusal(_ message: String, cause: String? = nil, remedy: String = "see `status`") -> EtcdError {
    EtcdError(.failedPrecondition, message, cause: cause, remedy: remedy)
  }

  private static func text(_ urls: [String]) -> String { urls.joined(separator: ",") }
}

extension Observation {
  /// True if the cluster looks as after the removal of a voter. Beside three or five voters, a learner is a standby.
  fileprivate var lacksVoter: Bool {
    let count = members.count { !$0.isLearner }
    return count.isMultiple(of: 2) || count == 1
  }

  package func member(at peerURLs: [String]) -> Member? {
    members.first { $0.peerUrls.contains(where: peerURLs.contains) }
  }

  /// The reason why writes might not go on after this member's removal; nil if they are known to.
  package func obstacle(toRemoving member: Member) -> String? {
    if member.isLearner { return nil }
    guard canSpare(member) else { return loss(ofMember: member.id) }
    // The removal lowers the quorum of two voters to one.
    return obstacle(toTurnOf: member, acceptsPause: hasNoSpare)
  }

  /// The reason why a learner is not ready for its vote; nil if etcd may be asked, which has a check of its own.
  ///
  /// - Parameter index: an entry that the leader had a moment ago.
  package func obstacle(toPromoting learner: Member, reaching index: UInt64) -> String? {
    switch condition(of: learner) {
    case .serving, .refusing, .unreachable:
      guard let applied = probe(of: learner)?.status?.raftAppliedIndex, applied < index else { return nil }
      return "\(learner.title) has applied \(applied) of \(index) entries"
    case .unknown:
      let isNeeded = voters.map { $0.working < ($0.count + 1) / 2 + 1 } ?? true
      return isNeeded ? "the new member can't be seen from here; give its address with --endpoints" : nil
    case .unstarted, .down, .leaderless, .stalled:
      if isConnected(learner) == true { return "the new member is connected, and is receiving the data" }
      return learner.name.isEmpty ? "the new member has not started" : "\(learner.title) \(state(of: learner))"
    case .foreign: return "\(learner.title) \(state(of: learner))"
    }
  }
}
