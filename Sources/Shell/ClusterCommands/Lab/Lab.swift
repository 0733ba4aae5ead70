import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let labStatus = Command(
    "lab status", group: .lab, summary: "Shows each node's state, Raft role and data hash",
    details: """
      Prints each node's state, Raft role, term, commit index, revision and a hash of its keys. Nodes at the same
      revision should have the same hash. Below the table, etch shows whether the cluster has quorum and lists the
      injected faults.
      """,
    examples: ["lab status"], output: .records, place: .lab
  ) { invocation in
    let lab = try LabControl(invocation: invocation).lab
    let etcd = invocation.etcd
    let members = lab.members
    let hashes = await askAll(members) { member in
      member.condition == .up ? try? await etcd.hashKV(HashKVRequest(), at: member.name) : nil
    }
    var records = Records(["node", "state", "role", "term", "commit", "revision", "hash"])
    for (member, hash) in zip(members, hashes) {
      let raftStatus = member.raftStatus
      records.rows.append([
        .text(member.name.isEmpty ? memberText(member.id) : member.name), member.condition.field,
        raftStatus?.role.field ?? .nothing, .number(raftStatus?.term), .number(raftStatus?.committed),
        .number(hash.map { UInt64($0.header.revision) }), hash.map { .text(String($0.hash, radix: 16)) } ?? .nothing,
      ])
    }
    try invocation.show(records) {
      try invocation.show(records.laidOut(TableLayout(["node": .memberName, "state": .essential], sortedBy: "node")))
      let quorum = lab.quorum
      if quorum.isReached {
        let isComplete = quorum.reachableCount == quorum.voterCount
        invocation.writeLine("quorum: \(quorum)", style: isComplete ? TerminalStyle.good : TerminalStyle.warning)
      } else {
        invocation.writeLine("no quorum: \(quorum)", style: TerminalStyle.bad)
      }
      for fault in lab.faults { invocation.writeLine(fault.text, style: TerminalStyle.warning) }
      for failure in etcd.embeddedStorageFailures where invocation.personReadsResults {
        invocation.writeLine("\(failure.endpoint): \(failure.text)", style: TerminalStyle.bad)
      }
      invocation.showClientURLs()
    }
  }

  package static let labStop = nodeCommand(
    "stop", "Shuts nodes down cleanly, as SIGTERM does", examples: ["lab stop node-2"], action: LabAction.stop)

  package static let labStart = nodeCommand(
    "start", "Starts stopped nodes or newly added members",
    details: """
      `lab start all` starts every node that is not running.

      To grow the embedded cluster, add a member and then start it by name:

        member add node-6 http://node-6:2380
        lab start node-6
      """,
    examples: ["lab stop node-2", "lab start node-2"], action: LabAction.start)

  package static let labKill = nodeCommand(
    "kill", "Kills nodes immediately, as SIGKILL does",
    details: "Simulates a crash. Writes that were already acknowledged are not lost.",
    examples: ["lab kill leader"], action: LabAction.kill)

  package static let labPause = nodeCommand(
    "pause", "Freezes nodes, as SIGSTOP does",
    details: "A paused node keeps its connections open, but does not respond until you run `lab resume`.",
    examples: ["lab pause node-2"],
    action: LabAction.pause)

  package static let labResume = nodeCommand(
    "resume", "Resumes paused nodes", examples: ["lab pause node-2", "lab resume node-2"], action: LabAction.resume)

  private static func nodeCommand(
    _ verb: String, _ summary: String, details: String = "", examples: [String],
    action: @escaping @Sendable (String) -> LabAction
  ) -> Command {
    Command(
      "lab \(verb)", group: .lab, summary: summary, parameters: [Parameter("node", .node, repeated: true)],
      details: details, examples: examples, output: .list, place: .lab
    ) { invocation in
      let control = LabControl(invocation: invocation)
      let isStart = verb == "start"
      if isStart, try control.meansAllNodes { return try await control.startAll() }
      var names: [String] = []
      // `lab start` accepts unknown names, because it can name a new member that another client has added.
      for word in invocation.words { names.append(isStart ? word.text : try await control.node(word)) }
      // Starting a running node is an error. Handle running nodes last, so that the others are still started.
      let running = isStart ? try control.names(.up) : []
      let nodes = zip(names, invocation.words).map { (name: $0, word: $1) }
      for (name, word) in nodes.filter({ !running.contains($0.name) }) + nodes.filter({ running.contains($0.name) }) {
        try await control.perform(action(name), ["node": .text(name)], at: word)
      }
    }
  }

  package static let labPartition = Command(
    "lab partition", group: .lab, summary: "Partitions the network into isolated groups of nodes",
    parameters: [Parameter("groups", .nodeGroups, repeated: true)],
    details: """
      Separate the nodes in a group with commas, and separate groups with |. Any nodes that you do not list form one
      additional group. A new partition replaces the previous partition. Use `lab heal` to reconnect all nodes.

      You can also separate groups with spaces if you list every node, as in `lab partition a,b c,d,e`. At the prompt,
      you don't have to list every node if at least one group contains a comma.
      """,
    examples: ["lab partition node-1,node-2|node-3", "lab partition node-1"], place: .lab
  ) { invocation in
    let control = LabControl(invocation: invocation)
    let groups = try await control.groups()
    try await control.perform(
      .partition(groups), ["groups": .texts(groups.map { $0.joined(separator: ",") })], at: invocation.words[0])
  }

  private static let route = [Parameter("from", .node), Parameter("to", .node)]

  package static let labDelay = Command(
    "lab delay", group: .lab, summary: "Delays messages from one node to another",
    parameters: route + [Parameter("time", .duration)],
    details: """
      Messages in the opposite direction are not affected. Specify 0s to remove the delay.
      """,
    examples: ["lab delay node-1 node-2 200ms"], place: .lab
  ) { invocation in
    let control = LabControl(invocation: invocation)
    let (from, to) = try await control.route()
    try await control.perform(
      .delay(invocation.duration(at: 2), from: from, to: to), ["from": .text(from), "to": .text(to)],
      at: invocation.words[0])
  }

  package static let labDrop = Command(
    "lab drop", group: .lab, summary: "Drops a percentage of messages from one node to another",
    parameters: route + [Parameter("percent", .text)],
    details: """
      Messages in the opposite direction are not affected. Specify 0% to stop dropping messages.
      """,
    examples: ["lab drop node-1 node-2 30%"], place: .lab
  ) { invocation in
    let control = LabControl(invocation: invocation)
    let (from, to) = try await control.route()
    let word = invocation.words[2]
    guard let share = Percent.share(word.text) else {
      throw ShellError(
        "invalid percentage \"\(word.shown)\": expected a value such as 30%", at: word)
    }
    try await control.perform(
      .drop(share, from: from, to: to), ["from": .text(from), "to": .text(to)], at: invocation.words[0])
  }

  package static let labDisk = Command(
    "lab disk", group: .lab, summary: "Slows down the disk of a node",
    parameters: [Parameter("node", .node), Parameter("time", .duration)],
    details: """
      Adds the specified delay to every fsync on the node. Specify 0s to remove the delay.
      """,
    examples: ["lab disk node-1 200ms"],
    place: .lab
  ) { invocation in
    let control = LabControl(invocation: invocation)
    let word = invocation.words[0]
    let node = try await control.node(word)
    try await control.perform(.slowDisk(node, by: invocation.duration(at: 1)), ["node": .text(node)], at: word)
  }

  package static let labHeal = Command(
    "lab heal", group: .lab, summary: "Removes all injected network and disk faults",
    parameters: [Parameter("all", .choice(["all"]), optional: true)],
    details: """
      Removes partitions, message delays, message loss and disk delays.

      `lab heal all` also resumes paused nodes, starts stopped nodes, and waits until every node serves linearizable
      reads. Use it between tests. It keeps the keys.
      """,
    examples: ["lab heal", "lab heal all"],
    place: .lab
  ) { invocation in
    let control = LabControl(invocation: invocation)
    guard let word = invocation.words.first else { return try await control.perform(.heal, at: nil) }
    guard word.text == "all" else {
      throw ShellError.badArguments("lab heal takes no node", remedy: "use `lab heal` or `lab heal all`", at: word)
    }
    try await control.restoreHealth()
  }

  package static let labTimeline = Command(
    "lab timeline", group: .lab, summary: "Lists elections, commits and faults in time order",
    parameters: [Parameter("count", .integer, optional: true)],
    details: """
      Lists events from oldest to newest. Specify a count to show only the most recent events. Times are in seconds
      since the cluster started.
      """,
    examples: ["lab timeline 20"],
    output: .records, place: .lab
  ) { invocation in
    let count = invocation.words.isEmpty ? Int.max : max(0, Int(invocation.integer(at: 0)))
    var records = Records(["seconds", "event"])
    for event in try LabControl(invocation: invocation).lab.timeline.suffix(count) {
      records.rows.append([.text(Timing.seconds(event.time)), .text(event.kind.text)])
    }
    try invocation.show(records)
  }
}

/// Resolves the node arguments of a `lab` command, and performs actions on those nodes.
private struct LabControl {
  let invocation: Invocation
  private var words: [Word] { invocation.words }

  var lab: any Lab {
    get throws(ShellError) {
      guard let lab = invocation.session.node.lab else {
        throw ShellError(
          "this session is no longer connected to an embedded cluster"
        )
      }
      return lab
    }
  }

  func perform(_ action: LabAction, _ fields: Record = [:], at word: Word?) async throws {
    let lab = try lab
    do throws(EtcdError) {
      try await lab.perform(action)
    } catch {
      var failure = ShellError(
        error.message, cause: error.cause, remedy: error.remedy, run: error.commands,
        at: word)
      // For an unknown node, the default remedy is `member add`. Replace it if the name looks like a mistake.
      let names = lab.members.map(\.name).filter { !$0.isEmpty }
      guard error.code == .notFound, let name = word?.text else { throw failure }
      if name == "all" || Int(name) != nil {
        failure.remedy = "specify the nodes by name: \(names.joined(separator: ", "))"
        failure.commands = []
      } else if try namesToStart().contains(name) {
        failure = ShellError("\(name) has not been started", run: ["lab start \(name)"], at: word)
      } else if NearMiss.best(for: name, among: try namesToStart()) != nil {
        let choices = try namesToStart().joined(separator: " or ")
        failure.remedy = "did you mean \(choices)? For a new node, use `member add` first"
        failure.commands = []
      }
      throw failure
    }
    invocation.report(action.text, fields)
  }

  /// True if the only argument is the keyword `all`. The word is a node name instead if a member has that name, or if
  /// the command was not typed at the prompt and a new member is still waiting for its name.
  var meansAllNodes: Bool {
    get throws(ShellError) {
      guard words.map(\.text) == ["all"] else { return false }
      let names = try lab.members.map(\.name)
      let mayNameNewMember = names.contains("") && !invocation.isTypedAtPrompt  // An unnamed member has the name "".
      return !names.contains("all") && !mayNameNewMember
    }
  }

  func names(_ condition: LabMember.Condition) throws(ShellError) -> [String] {
    try lab.members.filter { $0.condition == condition && !$0.name.isEmpty }.map(\.name)
  }

  /// The stopped nodes, then the unstarted ones. The order matters, because a new member needs a running node to join.
  private func namesToStart() throws(ShellError) -> [String] { try names(.stopped) + names(.unstarted) }

  func startAll() async throws {
    let down = try namesToStart()
    for name in down { try await perform(.start(name), ["node": .text(name)], at: words[0]) }
    if down.isEmpty { invocation.inform("no node is stopped") }
    for name in try names(.paused) { invocation.inform("\(name) is paused", run: ["lab resume \(name)"]) }
  }

  func restoreHealth() async throws {
    let lab = try lab
    for action in try [.heal] + names(.paused).map(LabAction.resume) + namesToStart().map(LabAction.start) {
      try await lab.perform(action)
    }
    let deadline = ContinuousClock.now + (CommandTimeout.current ?? .seconds(30))
    let nodes = try names(.up)
    // Wait until each node serves reads. Limit each attempt to a second, because a read that was sent to the old leader
    // is never answered.
    for name in nodes {
      while await CommandTimeout.$current.withValue(.seconds(1), operation: { await !isServing(name) }) {
        guard ContinuousClock.now < deadline else {
          throw ShellError("\(name) is not healthy yet", cause: "\(lab.quorum)")
        }
        try await Task.sleep(for: .milliseconds(20))
      }
    }
    if let alarm = try await invocation.etcd.alarm(AlarmRequest()).alarms.first?.alarm {
      throw ShellError(
        "all nodes are running, but an alarm makes the cluster refuse writes",
        run: [alarm == .nospace ? "fix nospace" : "health"])
    }
    invocation.report("healthy: \(nodes.joined(separator: ", "))", ["nodes": .texts(nodes)])
  }

  private func isServing(_ name: String) async -> Bool {
    var request = RangeRequest(KeyRange(key: Data([0]))) { $0.countOnly = true }
    let member = (try? lab)?.members.first { $0.name == name }
    request.serializable = member?.raftStatus?.role == .learner  // A learner serves only serializable reads.
    return (try? await invocation.etcd.call(RPCs.range, request, at: name)) != nil
  }

  /// Resolves `name`, which defaults to the whole `word`, to a node. `leader` stands for the current leader.
  func node(_ word: Word, _ name: String? = nil) async throws -> String {
    let name = name ?? word.text
    let names = try lab.members.map(\.name).filter { !$0.isEmpty }
    if names.contains(name) { return name }
    if name == "leader" { return try await leader(at: word) }
    throw ShellError(
      "there is no node named \"\(Quoting.shown(Array(name.utf8)))\"",
      remedy: "the nodes are \(names.joined(separator: ", "))", at: word)
  }

  /// Returns the leader's name. If an election is in progress, waits for its result.
  private func leader(at word: Word) async throws -> String {
    let deadline = ContinuousClock.now + (CommandTimeout.current ?? .seconds(5))
    while true {
      let quorum = try lab.quorum
      if let leader = quorum.leader { return leader }
      guard quorum.isReached, ContinuousClock.now < deadline else {
        throw ShellError("there is no leader", cause: "\(quorum)", at: word)
      }
      try await Task.sleep(for: .milliseconds(10))
    }
  }

  func route() async throws -> (from: String, to: String) {
    let from = try await node(words[0])
    let to = try await node(words[1])
    if from == to {
      throw ShellError(
        "\(from) is both the source and the destination",
        remedy: "specify two different nodes", at: words[1])
    }
    return (from, to)
  }

  /// Parses the groups of a partition. Without a `|`, spaces separate groups if all started nodes are listed, or if the
  /// command was typed at the prompt and a group contains a comma. Otherwise, spaces separate the nodes of one group.
  func groups() async throws -> [[String]] {
    var groups = try await groupsBetweenBars()
    guard groups.count == 1 else { return groups }
    let members = try lab.members
    var nodes = groups[0][...]
    let listsAllNodes = members.allSatisfy { $0.condition == .unstarted || nodes.contains($0.name) }
    let sizes = groupSizesBetweenSpaces
    if listsAllNodes || (invocation.isTypedAtPrompt && sizes.contains(where: { $0 > 1 })) {
      groups = sizes.map { size in (0..<size).compactMap { _ in nodes.popFirst() } }
    }
    guard groups[0].count < members.count else {
      throw ShellError(
        "this partition would not disconnect any nodes", cause: "all nodes are in the same group",
        remedy: "list only the nodes to isolate, or separate the groups with |, as in `lab partition a,b|c,d,e`",
        at: words[0])
    }
    return groups
  }

  /// The sizes of the space-separated groups: `[2, 3]` for `a,b c,d,e`, and also for `a, b c, d, e`.
  private var groupSizesBetweenSpaces: [Int] {
    let singleSpaced = words.flatMap { $0.text.split(separator: " ") }.joined(separator: " ")
    let groups = singleSpaced.replacing(", ", with: ",").replacing(" ,", with: ",").split(separator: " ")
    return groups.map { $0.split(separator: ",").count }
  }

  /// Reads groups such as `a,b|c`, with optional spaces.
  private func groupsBetweenBars() async throws -> [[String]] {
    var groups: [[String]] = [[]]
    var seen: Set<String> = []
    for word in words {
      for (index, part) in word.text.split(separator: "|", omittingEmptySubsequences: false).enumerated() {
        if index > 0 { groups.append([]) }
        for name in part.split(whereSeparator: { $0 == "," || $0 == " " }) {
          let name = try await node(word, String(name))
          guard seen.insert(name).inserted else {
            throw ShellError("\(name) is listed more than once", at: word)
          }
          groups[groups.count - 1].append(name)
        }
      }
    }
    if groups.contains(where: \.isEmpty) {
      throw ShellError(
        "one of the groups in the partition is empty",
        remedy: "list at least one node in each group, as in `lab partition a,b|c,d,e`", at: words[0])
    }
    return groups
  }
}
