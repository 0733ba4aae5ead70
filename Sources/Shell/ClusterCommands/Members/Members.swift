import Diagnosis
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  static let peerURLs = Flag.text(
    "peer-urls", "the URLs at which peers reach the member, separated by commas")
  static let isLearner = Flag.bool("learner", "add it without a vote, until `member promote`")
  static let waitsForMember = Flag.bool("wait", "add it as a learner, wait until it has caught up, and promote it")

  package static let memberList = Command(
    "member list", group: .members, summary: "Lists the members with their addresses", flags: [Consistency.flag],
    details: """
      One line for each member: ID, status, name, peer addresses, client addresses, is learner. A terminal gets a
      table that also marks the leader. Without a leader, or with --consistency s, the list is the one that the first
      responding endpoint has.
      """,
    examples: ["member list"], output: .memberList
  ) { invocation in
    let etcd = invocation.etcd
    let isSerializable = invocation[Consistency.flag] == .serializable
    var response = try await isSerializable ? etcd.memberList(MemberListRequest()) : etcd.currentMembers()
    // Scripts get what the member has recorded, as they would from etcd.
    if invocation.audience == .person { response.members = invocation.withTrueAddresses(response.members) }
    // etcdctl's formats don't show the leader, so don't request it for them.
    let needsLeader = invocation.audience == .person || [.ndjson, .yaml].contains(invocation.format)
    let leader = needsLeader ? await etcd.leader() : nil
    try await invocation.show(.memberList(response, leader: leader ?? 0))
  }

  package static let memberAdd = Command(
    "member add", group: .members, summary: "Adds a member, and prints the settings to start it",
    parameters: [Parameter("name", .text), Parameter("peer_url", .url, optional: true)],
    flags: [peerURLs, isLearner, waitsForMember, RollingOperation.dryRun, Confirmation.yes, RollingOperation.timeout],
    details: """
      Prints the variables to start the new member with. Give its address with --peer-urls as in etcdctl, or as a
      second word as in etcdctl v2.

      With --wait, the member gets its vote only when it runs and has caught up, so a mistake can't cost the quorum. After
      Ctrl-C, the same line goes on. With --learner too, it stays a learner.
      """,
    examples: ["member add node-b http://10.0.0.2:2380", "member add node-b --peer-urls http://10.0.0.2:2380"],
    effects: .administers, output: .memberChange, wordsMessage: "member name not provided"
  ) { invocation in
    if invocation[waitsForMember] { return try await MemberReplacement.add(for: invocation) }
    if invocation[RollingOperation.dryRun] || invocation.isGiven(RollingOperation.timeout) {
      let flag = invocation[RollingOperation.dryRun] ? RollingOperation.dryRun.flag : RollingOperation.timeout.flag
      throw ShellError.badArguments("--\(flag.name) needs --wait", at: invocation.word(of: flag))
    }
    try await MemberAddition(invocation: invocation).run()
  }

  package static let memberRemove = Command(
    "member remove", group: .members, summary: "Takes a member out of the cluster for good",
    parameters: [Parameter("member", .member)],
    details: """
      Takes a member's ID or name. At the prompt, shows what the cluster loses, and asks. Elsewhere, a removal that would
      cost the quorum is refused, unless --yes is given.
      """,
    examples: ["member remove node-b"], effects: .administers, output: .memberChange,
    wordsMessage: "member ID is not provided",
    asking: { invocation in
      let id = try await invocation.member(at: 0)
      let cluster = await invocation.session.examiner(through: invocation.etcd).look()
      return cluster.loss(ofMember: id).map { "\($0). remove it?" }
    }
  ) { invocation in
    let id = try await invocation.member(at: 0)
    try await invocation.show(.memberRemove(id: id, try await MemberRemoval(of: id, for: invocation).run()))
  }

  package static let memberUpdate = Command(
    "member update", group: .members, summary: "Changes the peer URLs of a member",
    parameters: [Parameter("member", .member), Parameter("peer_url", .url, optional: true)],
    flags: [peerURLs],
    details: "Takes a member's ID or name.",
    examples: ["member update node-b --peer-urls http://10.0.0.3:2380"], effects: .administers,
    output: .memberChange, wordsMessage: "member ID is not provided",
    asking: { invocation in
      let urls = try invocation.peerURLs().joined(separator: ",")
      return "the others lose \(invocation.words[0].shown) unless it listens at \(urls). change its address?"
    }
  ) { invocation in
    let urls = try invocation.peerURLs()
    let id = try await invocation.member(at: 0)
    let response = try await invocation.etcd.memberUpdate(
      .with {
        $0.id = id
        $0.peerUrls = urls
      })
    try await invocation.show(.memberUpdate(id: id, response))
  }

  package static let memberPromote = Command(
    "member promote", group: .members, summary: "Makes a learner a voter",
    parameters: [Parameter("member", .member)], details: "Makes a learner a voting member.",
    examples: ["member promote node-b"], effects: .administers, output: .memberChange,
    wordsMessage: "member ID is not provided"
  ) { invocation in
    let id = try await invocation.member(at: 0)
    try await invocation.show(.memberPromote(id: id, try await invocation.etcd.memberPromote(.with { $0.id = id })))
  }

  package static let moveLeader = Command(
    "move-leader", group: .members, summary: "Makes another member the leader",
    parameters: [Parameter("member", .member)], details: "Takes a member's ID or name.",
    examples: ["move-leader node-b"], effects: .administers, output: .memberChange,
    wordsMessage: "move-leader command needs 1 argument"
  ) { invocation in
    let target = try await invocation.member(at: 0)
    if invocation.session.conventions.helpsWithMembers {
      try await invocation.checkCanLead(target)
    } else {
      try await invocation.etcd.checkLeaderIsGiven()
    }
    let from = await invocation.etcd.leader() ?? 0
    let response = try await invocation.etcd.transferLeadership(to: target)
    try await invocation.show(.moveLeader(from: from, to: target, response))
  }
}

extension Etcd {
  /// Returns the list of members that a majority has agreed on. Without a leader, returns the one that a single member
  /// has: to find out what is wrong, an operator needs it most when there is no quorum.
  func currentMembers() async throws(EtcdError) -> MemberListResponse {
    do throws(EtcdError) {
      return try await memberList(.with { $0.linearizable = true })
    } catch {
      guard error.code == .unavailable || error.code == .deadlineExceeded, await leader() == nil,
        let known = try? await memberList(MemberListRequest())
      else { throw error }
      return known
    }
  }

  /// Under the name etcdctl, `move-leader` fails unless one of the endpoints is the leader. Scripts depend on that.
  fileprivate func checkLeaderIsGiven() async throws {
    for endpoint in endpoints {
      let status = try? await status(StatusRequest(), at: endpoint)
      if let status, status.leader == status.header.memberID { return }
    }
    throw ShellError.badArguments(
      "no leader endpoint given at [\(endpoints.joined(separator: " "))]",
      remedy: "name the leader with --endpoints; `endpoint status --cluster` shows which it is")
  }

  /// The leader's ID, from the first endpoint that knows it.
  package func leader() async -> UInt64? {
    for endpoint in endpoints {
      if let status = try? await status(StatusRequest(), at: endpoint), status.leader != 0 { return status.leader }
    }
    return nil
  }
}

extension Invocation {
  /// A single embedded node records etcd's default URLs, but listens only at `--listen` and has no peer port.
  func withTrueAddresses(_ members: [Member]) -> [Member] {
    let node = session.node
    guard node.isEmbedded, node.lab == nil, members.count == 1 else { return members }
    var member = members[0]
    member.clientUrls = node.urls
    member.peerUrls = []
    return [member]
  }

  /// Refuses a member that can't become leader, because the cluster accepts no writes while a transfer is pending.
  fileprivate func checkCanLead(_ id: UInt64) async throws {
    let cluster = await session.examiner(through: etcd).examine()
    guard !cluster.serving.isEmpty, let member = cluster.members.first(where: { $0.id == id }), !member.isLearner,
      [.down, .leaderless, .unstarted].contains(cluster.condition(of: member))
    else { return }
    throw ShellError(
      "\(member.title) can't take the lead", cause: "it \(cluster.state(of: member))", remedy: "see `status`")
  }

  /// Finds the member that the word at `index` names, by ID or by name.
  package func member(at index: Int) async throws -> UInt64 {
    let text = words[index].text
    // Without quorum the list may be unavailable; an ID works without it.
    let members = try? await etcd.memberList(MemberListRequest()).members
    let id = UInt64(text, radix: 16)
    if let id, members?.contains(where: { $0.id == id }) ?? true { return id }
    let added = session.addedMembers
    let named = members?.filter { ($0.name.isEmpty ? added[$0.id] : $0.name) == text } ?? []
    if named.count == 1 { return named[0].id }
    if named.count > 1 {
      throw ShellError.badArguments(
        "\(named.count) members are called \(words[index].shown)",
        remedy: "give the ID of one: \(named.map { memberText($0.id) }.joined(separator: ", "))", at: words[index])
    }
    if let id { return id }
    throw ShellError.badArguments(
      "bad member ID arg (strconv.ParseUint: parsing \"\(words[index].shown)\": invalid syntax), expecting ID in Hex",
      plainly: "\(words[index].shown) is not a member's ID",
      cause: members == nil
        ? "no name can be looked up, because etcd has not listed its members" : "no member has this name either",
      remedy: members.map { members in
        "members: \(members.map { "\(memberText($0.id)) \($0.name)" }.joined(separator: ", "))"
      }, at: words[index])
  }

  /// The addresses from `--peer-urls`, or from the second word.
  func peerURLs() throws(ShellError) -> [String] {
    let argument = words.count > 1 ? words[1].text : ""
    let given = given(Command.peerURLs) ?? argument
    if isGiven(Command.peerURLs), words.count > 1 {
      throw .badArguments("too many arguments: the address is given twice", at: words[1])
    }
    if given.isEmpty {
      throw .badArguments("member peer urls not provided", remedy: "usage: \(command.usage)", at: words[0])
    }
    return try peerURLs(given, from: word(of: Command.peerURLs) ?? words[1])
  }

  /// Checks a member's addresses, and returns them as typed.
  package func peerURLs(_ given: String, from word: Word) throws(ShellError) -> [String] {
    let urls = given.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    do throws(EtcdError) { _ = try EtcdURL.ofMember(urls) } catch {
      throw ShellError(error.message, plainly: error.plainMessage, remedy: error.remedy, run: error.commands, at: word)
    }
    return urls
  }
}
