import Diagnosis
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal
import Synchronization

/// Acts on one member after another without losing the quorum. Defragmenting, restarting and replacing are its steps.
///
///     show the plan, and ask
///     for each member, the leader last:  check that it can be spared, hand over the lead, act, wait until it is back
///     at the first failure, or Ctrl-C:   say what is done, and which line goes on
final class RollingOperation: Sendable {
  struct Plan {
    var steps: [String] = []
    var warnings: [String] = []
    /// A loss that the question has to name.
    var loss: String?
    /// The result of a dry run, beside the steps.
    var fields: Record = [:]
  }

  /// The state that a stop would leave behind.
  struct ResumePoint {
    var done: String?
    /// The command that goes on from there, and the program after it.
    var line: String
    var program: [String] = []
  }

  private struct State {
    var client: ClusterClient
    /// The members that have to keep working: those that did at the start, and those that have had their turn.
    var relied: [Member]
    var visited: Set<UInt64> = []
    var standing: ResumePoint?
  }

  static let dryRun = DryRun.described("only show the steps")
  static let timeout = Flag.duration("wait-timeout", default: .seconds(600), "how long to wait for each member")
  /// Long enough for an election, and for a member that has just started to connect to all others.
  private static let settlingTime = Duration.seconds(20)

  let invocation: Invocation
  private let state: Mutex<State>

  private var client: ClusterClient { state.withLock { $0.client } }
  var etcd: any Etcd { client.etcd }
  var lab: (any Lab)? { invocation.session.node.lab }
  var timeLimit: Duration { invocation.flags[Self.timeout] }
  var standing: ResumePoint? {
    get { state.withLock { $0.standing } }
    set { state.withLock { $0.standing = newValue } }
  }

  private init(_ invocation: Invocation, _ client: ClusterClient, _ seen: Observation) {
    self.invocation = invocation
    state = Mutex(State(client: client, relied: seen.members.filter(seen.works)))
  }

  // MARK: The beginning and the end

  /// The first look. Throws unless it shows the members, and this user may act on them.
  static func survey(for invocation: Invocation, to act: String) async throws -> Observation {
    let seen = await invocation.examiner(through: invocation.etcd).examine()
    try Task.checkCancellation()
    let obstacle = Diagnosis(seen).findings.first {
      seen.members.isEmpty || $0.code == .twoLeaders || $0.code == .notPermitted && seen.serving.isEmpty
    }
    if seen.members.isEmpty || obstacle != nil {
      throw ShellError(
        "cannot \(act)", cause: obstacle?.text ?? "no member has listed the others",
        remedy: obstacle?.commands.isEmpty == true ? obstacle?.remedy : "see `status`")
    }
    if seen.isBehindProxy {
      throw ShellError("cannot \(act)", cause: "a proxy hides the members", remedy: "give a member with --endpoints")
    }
    if !seen.serving.isEmpty { try await checkIsRoot(invocation, to: act, at: seen.serving[0].endpoint) }
    return seen
  }

  /// Any user may compact or stop a member, but only root can finish. A hash needs the same right, and one of the future
  /// costs nothing.
  static func checkIsRoot(_ invocation: Invocation, to act: String, at endpoint: String? = nil) async throws {
    do throws(EtcdError) {
      _ = try await invocation.etcd.call(RPCs.hashKV, .with { $0.revision = .max }, at: endpoint)
    } catch {
      if error.isDenial { throw ShellError("only root may \(act)", remedy: "give --user root") }
    }
  }

  /// Shows the plan, and takes the steps unless this is a dry run or the answer is no.
  static func run(
    _ plan: Plan, for invocation: Invocation, after seen: Observation,
    steps: @escaping @Sendable (RollingOperation) async throws -> Void
  ) async throws {
    for (index, step) in plan.steps.enumerated() { invocation.console.writeErrorLine("\(index + 1). \(step)") }
    for warning in plan.warnings { invocation.console.writeErrorLine("warning: \(warning)") }
    if invocation.flags[dryRun] { return invocation.report(plan.fields + ["steps": .texts(plan.steps)]) {} }
    try await invocation.confirm(
      Question((plan.loss.map { "\($0). " } ?? "") + "run these?"), otherwise: "nothing was changed")
    invocation.console.flush()
    try await invocation.accountingForSignals {
      let walk = RollingOperation(invocation, try await ClusterClient(for: invocation, after: seen), seen)
      var failure: (any Error)?
      do { try await steps(walk) } catch { failure = walk.account(for: error) }
      await walk.client.close()
      if let failure { throw failure }
    }
  }

  private func account(for error: any Error) -> any Error {
    guard let standing else { return error }
    // A prompt knows the other members by itself, and takes no endpoints in a line.
    let knowsMembers = client.learnt.isEmpty || invocation.session.mode != .oneShot
    let words =
      (knowsMembers ? [] : ["--endpoints", etcd.endpoints.joined(separator: ",")])
      + (standing.program.isEmpty ? [] : ["--"] + standing.program)
    let next = "go on with: " + ([standing.line] + words.map { Quoting.quoted($0.utf8) }).joined(separator: " ")
    if Task.isCancelled {
      return invocation.failure(CancellationError(), leaving: (standing.done.map { "\($0); " } ?? "") + next)
    }
    var failure = ShellError(any: invocation.failure(error, leaving: standing.done))
    failure.remedy = "\(failure.remedy ?? "see `status`"); then \(next)"
    return failure
  }

  // MARK: Turns

  /// Gives each member its turn. `step` returns when the member is back.
  ///
  /// - Parameter standing: describes the state from the members that are still waiting.
  func visit(
    _ members: [Member], acceptsPause: Bool, standing: ([Member]) -> ResumePoint,
    step: (Member, Observation) async throws -> Void
  ) async throws {
    var waiting = members
    while !waiting.isEmpty {
      self.standing = standing(waiting)
      let member = await look().inTurn(waiting)[0]
      let seen = try await relieve(member) { $0.obstacle(toTurnOf: member, acceptsPause: acceptsPause) }
      try await step(member, seen)
      waiting.removeAll { $0.id == member.id }
    }
  }

  /// Waits until the cluster can do without a member, and hands its lead to another.
  func relieve(_ member: Member, unless obstacle: (Observation) -> String?) async throws -> Observation {
    let deadline = ContinuousClock.now + min(timeLimit, Self.settlingTime)
    var progress = Progress(on: invocation.console)
    while true {
      let seen = await client.examiner.examine()
      try Task.checkCancellation()
      var reason = failure(in: seen, except: member) { !seen.works($0) } ?? obstacle(seen)
      if reason == nil {
        guard seen.leads(member), let leader = seen.leader,
          let heir = seen.heir(of: member, preferring: state.withLock { $0.visited })
        else { return seen }
        do throws(EtcdError) {
          _ = try await etcd.call(RPCs.moveLeader, .with { $0.targetID = heir.id }, at: leader.endpoint)
          invocation.console.writeErrorLine("\(member.title) has handed the lead to \(heir.title)")
          if .now < deadline + Self.settlingTime { continue }
        } catch {
          reason = "the lead can't be handed to \(heir.title): \(error.message)"
        }
      }
      let text = reason ?? "the lead keeps returning to it"
      if .now > deadline { throw ShellError("stopped before \(member.title)", cause: text) }
      try await progress.pause(showing: text)
    }
  }

  /// Notes that a member has had its turn, and has to work from now on.
  func rely(on member: Member) {
    state.withLock { state in
      state.relied = state.relied.filter { $0.id != member.id } + [member]
      state.visited.insert(member.id)
    }
  }

  /// Goes on through a member that has joined, too. No twin of the cluster has its ID, so its address needs no proof.
  func use(_ probe: Probe) async throws {
    guard !probe.isGiven else { return }
    let old = client
    let new = try old.adding(probe.endpoint)
    state.withLock { $0.client = new }
    await old.close()
  }

  func forget(_ member: Member) { state.withLock { $0.relied.removeAll { $0.id == member.id } } }

  /// Waits until all members work that should. Without this, the last turn could hide a failure.
  func checkAllWork() async throws {
    try await wait(atMost: min(timeLimit, Self.settlingTime)) { seen in
      failure(in: seen, except: nil) { !seen.works($0) }
    }
  }

  // MARK: Waiting

  func look() async -> Observation { await client.examiner.look(.routine) }

  /// Looks again and again, and shows what is still missing. Stops if another member fails meanwhile.
  ///
  /// - Parameters:
  ///   - member: the one whose turn it is.
  ///   - missing: returns nil when the wait is over.
  @discardableResult
  func wait(
    for member: Member? = nil, atMost limit: Duration? = nil, _ missing: (Observation) async throws -> String?
  ) async throws -> Observation {
    let (start, limit) = (ContinuousClock.now, limit ?? timeLimit)
    var lastSound = start
    var progress = Progress(on: invocation.console)
    while true {
      let seen = await look()
      try Task.checkCancellation()
      guard let text = try await missing(seen) else { return seen }
      // The others have no leader either while a cluster without a spare pauses.
      let lost = member == nil ? nil : failure(in: seen, except: member) { seen.condition(of: $0) == .down }
      if lost == nil { lastSound = .now }
      if let lost, .now - lastSound > min(limit / 2, Self.settlingTime) {
        throw ShellError("stopped, because another member has failed", cause: lost)
      }
      if .now - start > limit { throw ShellError("gave up after \(GoValue.text(limit))", cause: text) }
      try await progress.pause(showing: lost.map { "\($0), so stop no other member now" } ?? text)
    }
  }

  private func failure(in seen: Observation, except member: Member?, hasFailed: (Member) -> Bool) -> String? {
    let failed = state.withLock { $0.relied }.filter { $0.id != member?.id && hasFailed($0) }
    return failed.isEmpty ? nil : failed.map { "\($0.title) \(seen.state(of: $0))" }.joined(separator: ", ")
  }

  /// Makes a call that goes through a whole database.
  func patiently(_ call: () async throws(EtcdError) -> Void) async throws(EtcdError) {
    try await CommandTimeout.$current.withValue(max(CommandTimeout.current ?? .zero, SpaceRepair.timeout)) {
      await outcome(of: call)
    }.get()
  }

  func report(_ sentence: String, _ fields: Record) {
    invocation.reportRow(sentence, fields)
    invocation.console.flush()
  }
}

/// Paces a wait, and tells what it is for: not if it ends at once, and otherwise when that changes.
private struct Progress {
  private static let gap = Duration.seconds(2)

  private let console: Console
  private let start = ContinuousClock.now
  private var shown = (text: "", time: ContinuousClock.now)
  private var lastKind = ""

  init(on console: Console) { self.console = console }

  mutating func pause(showing text: String) async throws {
    // A state that lasts for only one look isn't worth a line.
    let kind = text.filter { !$0.isNumber }
    defer { lastKind = kind }
    if kind == lastKind, text != shown.text, .now - shown.time > Self.gap {
      console.writeErrorLine("waiting: \(text)")
      shown = (text, .now)
    }
    try await Task.sleep(for: min(.seconds(1), .milliseconds(50) + (.now - start) / 10))
  }
}

// Words that all plans share.
extension RollingOperation {
  /// The beginning of the leader's step; empty for other members.
  static func handover(from member: Member, _ seen: Observation) -> String {
    seen.leads(member) && seen.heir(of: member, preferring: []) != nil ? "hand over the lead, and " : ""
  }

  /// Two voters beside a learner that hasn't started are a cluster of three in mid-replacement, which should not pause.
  static func checkNoAdditionIsOpen(to act: String, _ seen: Observation) throws(ShellError) {
    guard seen.members.count(where: { !$0.isLearner }) == 2,
      let learner = seen.members.first(where: { $0.isLearner && $0.name.isEmpty })
    else { return }
    let urls = Quoting.quoted(learner.peerUrls.joined(separator: ",").utf8)
    throw ShellError(
      "cannot \(act) now", cause: "a new member has not started, and the other two can't spare one",
      remedy: "finish that first, with the new member's name: member add NAME \(urls) --wait")
  }

  static func refusal(to act: String, because obstacle: String, _ seen: Observation) -> ShellError {
    ShellError(
      "cannot \(act) now", cause: obstacle + (seen.absences().map { ": \($0)" } ?? ""),
      remedy: "mend that first: see `status`")
  }
}

extension [Member] {
  var titles: String { map(\.title).joined(separator: ", ") }
}
