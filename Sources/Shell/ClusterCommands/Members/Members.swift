import Diagnosis
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  static let peerURLs = Flag.text(
    "peer-urls", "comma-separated peer URLs of the member")
  static let isLearner = Flag.bool("learner", "add the member as a learner (a non-voting member)")
  static let waitsForMember = Flag.bool("wait", "add the member as a learner, wait for it to catch up, then promote it")

  package static let memberList = Command(
    "member list", aliases: ["members"], group: .members, summary: "Lists the members with their addresses",
    flags: [Consistency.flag],
    details: """
      Prints each member's ID, status, name, peer URLs, client URLs, and whether it is a learner. On a terminal and
      after a | at the prompt, etch contacts each member, and shows its current role or that it is not responding.
      Elsewhere, the status "started" only means that the member has joined the cluster, as in etcdctl.

      If the cluster has no leader, or if you pass `--consistency s`, the list comes from the first endpoint that
      responds and may be out of date.
      """,
    examples: ["member list"], output: .memberList, listsItems: { _ in true }
  ) { invocation in
    let etcd = invocation.etcd
    let isSerializable = invocation[Consistency.flag] == .serializable
    var response = try await isSerializable ? etcd.memberList(MemberListRequest()) : etcd.currentMembers()
    invocation.willList(names: response.members.map { memberText($0.id) })
    // A person sees the URLs at which an embedded node really listens. Scripts get the recorded URLs, as from etcd.
    let isForPerson = invocation.personReadsResults || invocation.showsTypedTables
    if isForPerson { response.members = invocation.withActualAddresses(response.members) }
    if isForPerson, invocation.format == .simple, !invocation.isHex {
      let session = invocation.session
      // An endpoint that no member advertises may be a forwarded port, unless etch connects from a member's machine.
      let isOnMemberMachine =
        session.node.isEmbedded || session.connection.sshDestination != nil || session.connection.localArgument != nil
      let isAdvertised = response.members.contains { etcd.endpoints.contains(where: $0.hasAddress) }
      let cluster = await invocation.examiner(through: etcd).observeBriefly(
        mayBeForwarded: !isOnMemberMachine && !isAdvertised)
      try Task.checkCancellation()
      return try invocation.show(cluster.table(of: response.members))
    }
    // Request the leader only for the formats that show it. etcdctl's formats don't.
    let needsLeader = [.ndjson, .yaml].contains(invocation.format)
    let leader = needsLeader ? await etcd.leader() : nil
    try await invocation.show(.memberList(response, leader: leader ?? 0))
  }

  package static let memberAdd = Command(
    "member add", group: .members, summary: "Adds a member and prints its startup settings",
    parameters: [Parameter("name", .text), Parameter("peer_url", .url, optional: true)],
    flags: [peerURLs, isLearner, waitsForMember, RollingOperation.dryRun, Confirmation.yes, RollingOperation.timeout],
    details: """
      Adds a member to the cluster and prints the environment variables that you need to start it. Specify the
      member's peer URL as the second argument or with --peer-urls.

      A new voting member counts toward quorum immediately, even before it starts. --wait is safer: etch adds the
      member as a learner and promotes it only after it has started and caught up. If you interrupt the wait, run the
      same command again to resume. With both --wait and --learner, etch waits for the member but does not promote it.

      --dry-run and --wait-timeout can only be used with --wait.
      """,
    examples: ["member add node-b http://10.0.0.2:2380", "member add node-b --peer-urls http://10.0.0.2:2380"],
    effects: .administers, output: .memberChange, arityMessage: "member name not provided",
    options: MemberAddOptions.self
  ) { options, invocation in
    if options.waits { return try await MemberReplacement.add(options, for: invocation) }
    try await MemberAddition(invocation: invocation).run(options)
  }

  package static let memberRemove = Command(
    "member remove", group: .members, summary: "Permanently removes a member from the cluster",
    parameters: [Parameter("member", .member)], flags: [Confirmation.yes],
    details: """
      Specify the member by name or ID. At the interactive prompt, etch shows how the removal affects quorum and asks
      for confirmation. In a script or a single command, etch refuses a removal that would lose quorum, unless you
      pass --yes.
      """,
    examples: ["member remove node-b"], effects: .administers, output: .memberChange,
    arityMessage: "member ID is not provided"
  ) { invocation in
    let id = try await invocation.member(at: 0)
    try await invocation.show(.memberRemove(id: id, try await MemberRemoval(of: id, for: invocation).run()))
  }

  package static let memberUpdate = Command(
    "member update", group: .members, summary: "Changes the peer URLs that a member advertises",
    parameters: [Parameter("member", .member), Parameter("peer_url", .url, optional: true)],
    flags: [peerURLs],
    details: """
      Specify the member by name or ID. Pass the new peer URLs as the second argument or with --peer-urls.
      A URL that a member advertises to clients needs --yes.
      """,
    examples: ["member update node-b --peer-urls http://10.0.0.3:2380"], effects: .administers,
    output: .memberChange, arityMessage: "member ID is not provided",
    asking: { invocation in
      let urls = try invocation.peerURLs().joined(separator: ",")
      let name = invocation.words[0].shown
      return "The other members will lose contact with \(name) unless it listens at \(urls). Change its peer URLs?"
    }, options: MemberUpdateOptions.self
  ) { options, invocation in
    let id = try await invocation.member(at: 0)
    if invocation.session.conventions.helpsWithMembers,
      let members = try? await invocation.etcd.memberList(MemberListRequest()).members
    {
      try invocation.warn(of: PeerURLWarning.clientURLWarnings(options.peerURLs, members))
    }
    invocation.informIfDistributionManagesMembers()
    let response = try await invocation.etcd.memberUpdate(
      .with {
        $0.id = id
        $0.peerUrls = options.peerURLs
      })
    try await invocation.show(.memberUpdate(id: id, response))
  }

  package static let memberPromote = Command(
    "member promote", group: .members, summary: "Promotes a learner to a voting member",
    parameters: [Parameter("member", .member)],
    details: """
      Specify the learner by name or ID. The learner must have caught up with the leader.
      """,
    examples: ["member promote node-b"], effects: .administers, output: .memberChange,
    arityMessage: "member ID is not provided"
  ) { invocation in
    let id = try await invocation.member(at: 0)
    invocation.informIfDistributionManagesMembers()
    try await invocation.show(.memberPromote(id: id, try await invocation.etcd.memberPromote(.with { $0.id = id })))
  }

  package static let moveLeader = Command(
    "move-leader", group: .members, summary: "Transfers leadership to another member",
    parameters: [Parameter("member", .member)],
    details: """
      Specify the new leader by name or ID.
      """,
    examples: ["move-leader node-b"], effects: .administers, output: .memberChange,
    arityMessage: "move-leader command needs 1 argument"
  ) { invocation in
    let target = try await invocation.member(at: 0)
    if invocation.session.conventions.helpsWithMembers {
      try await invocation.checkCanLead(target)
    } else {
      try await invocation.etcd.checkEndpointsIncludeLeader()
    }
    let from = await invocation.etcd.leader() ?? 0
    let response = try await invocation.etcd.transferLeadership(to: target)
    try await invocation.show(.moveLeader(from: from, to: target, response))
  }
}

struct MemberAddOptions: CommandOptions {
  let peerURLs: [String]
  let isLearner: Bool
  let waits: Bool

  init(_ arguments: some Arguments) throws {
    isLearner = arguments[Command.isLearner]
    waits = arguments[Command.waitsForMember]
    if !waits, arguments[RollingOperation.dryRun] || arguments.isGiven(RollingOperation.timeout) {
      let flag = arguments[RollingOperation.dryRun] ? RollingOperation.dryRun.flag : RollingOperation.timeout.flag
      throw ShellError.badArguments("--\(flag.name) needs --wait", at: arguments.word(of: flag))
    }
    peerURLs = try arguments.peerURLs()
  }
}

private struct MemberUpdateOptions: CommandOptions {
  let peerURLs: [String]

  init(_ arguments: some Arguments) throws { peerURLs = try arguments.peerURLs() }
}

extension Etcd {
  /// Returns the member list from a linearizable read. Without a leader, falls back to one member's local copy,
  /// because an operator needs the list to diagnose the loss of quorum.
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

  /// Throws unless one of the endpoints is the leader, as etcdctl's `move-leader` does. Scripts depend on that.
  fileprivate func checkEndpointsIncludeLeader() async throws {
    for endpoint in endpoints {
      let status = try? await status(StatusRequest(), at: endpoint)
      if let status, status.leader == status.header.memberID { return }
    }
    throw ShellError.badArguments(
      "no leader endpoint given at [\(endpoints.joined(separator: " "))]",
      remedy: "pass the leader's client URL with --endpoints; use `endpoint status --cluster` to find the leader")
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
  /// Corrects the URLs of a standalone embedded node, which records etcd's default URLs but listens only at `--listen`.
  func withActualAddresses(_ members: [Member]) -> [Member] {
    let node = session.node
    guard node.isEmbedded, node.lab == nil, !node.growsOnDemand, members.count == 1 else { return members }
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
      "cannot transfer leadership to \(member.title)",
      cause: "\(member.title) \(cluster.state(of: member))", remedy: "choose a member that `status` shows as healthy")
  }

  /// Finds the member that the word at `index` names, by ID or by name.
  package func member(at index: Int) async throws -> UInt64 {
    let word = words[index]
    // Defer an error from the member list, which may be unavailable without quorum, because an ID needs no lookup.
    let list = await outcome { () async throws(EtcdError) in try await etcd.memberList(MemberListRequest()).members }
    let members = try? list.get()
    let id = UInt64(word.text, radix: 16)
    // Treat a hexadecimal word as an ID if a member has that ID, or if the list is unavailable.
    if let id, members?.contains(where: { $0.id == id }) ?? true { return id }
    let named = members?.filter { session.name(of: $0) == word.text } ?? []
    if named.count == 1 { return named[0].id }
    if named.count > 1 {
      throw ShellError.badArguments(
        "\(named.count) members are named \(word.shown)",
        remedy: "specify the member by ID: \(named.map { memberText($0.id) }.joined(separator: ", "))", at: word)
    }
    if let id { return id }  // Let the server reject the unknown ID.
    var error = ShellError.badArguments(
      "\(word.shown) is not a valid member ID", at: word
    ).copyingEtcdctl(
      "bad member ID arg (strconv.ParseUint: parsing \"\(word.shown)\": invalid syntax), expecting ID in Hex")
    switch list {
    case .success(let members):
      let choices = members.map { "\(memberText($0.id)) \($0.name)" }.joined(separator: ", ")
      error.cause = "the argument does not match any member's name"
      error.remedy = "specify one of these members: \(choices)"
    case .failure(let failure):
      error = ShellError.badArguments("cannot look up the member \(word.shown)", at: word).copyingEtcdctl(error.message)
      error.cause = "the member list is unavailable: \(failure.cause ?? failure.message)"
      error.remedy = failure.remedy
    }
    throw error
  }
}

extension Arguments {
  /// The addresses from `--peer-urls`, or from the second word.
  func peerURLs() throws(ShellError) -> [String] {
    let argument = words.count > 1 ? words[1].text : ""
    let urlList = given(Command.peerURLs) ?? argument
    if isGiven(Command.peerURLs), words.count > 1 {
      throw .badArguments(
        "too many arguments: the peer URL was specified both as an argument and with --peer-urls", at: words[1])
    }
    if urlList.isEmpty {
      throw .badArguments("member peer urls not provided", usage: command.usage, at: words[0])
    }
    return try peerURLs(urlList, from: word(of: Command.peerURLs) ?? words[1])
  }

  /// Checks a member's addresses, and returns them as typed.
  package func peerURLs(_ urlList: String, from word: Word) throws(ShellError) -> [String] {
    let urls = urlList.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    do throws(EtcdError) { _ = try EtcdURL.peerURLs(urls) } catch {
      throw ShellError(error.message, remedy: error.remedy, run: error.commands, at: word)
    }
    return urls
  }
}
