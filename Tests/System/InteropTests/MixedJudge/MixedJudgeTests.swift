import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

/// Sends random requests to a cluster of etch and etcd, and compares the members after each.
@Suite(.needsEtcd35, .timeLimit(.minutes(60))) struct MixedJudgeTests {
  private static let count = TestTier.count(merge: 200)

  @Test("After each random request, etch and etcd have the same keys, leases, alarms, users, roles and tokens")
  func randomRequests() async throws {
    var requests = RandomRequests(seed: TestSeed.make())
    let pair = try await MixedPair(with: RealEtcd.latest)
    let version = try await pair.etcd.root.status(.init(), at: pair.etcd.server.clientURL).version
    let faults = EtcdFault.all.filter { $0.releases.contains { $0.contains(.init(stringLiteral: version)) } }
    var tally: [String: Int] = [:]
    var view = try await pair.etch.view(reading: "k0")
    for number in 1...Self.count {
      var step = requests.next(in: view)
      while let fault = await first(of: faults, metBy: step, in: view, pair) {
        tally["left out: \(fault.reason)", default: 0] += 1
        step = requests.next(in: view)
      }
      let label = "request \(number), by \(step.user) at \(step.isSentToEtch ? "etch" : "etcd"): \(step.request)\n"
      let outcome = try await send(step, to: pair, in: view, label)
      tally["\(step.user == "root" ? "root" : "users"): \(outcome)", default: 0] += 1
      let (key, last) = ("k\(number % 10)", view)
      let views = try await concurrently([pair.etch, pair.etcd]) { try await $0.view(reading: key, after: last) }
      let theirs = views[1]
      view = views[0]
      if view != theirs { throw Program.Failure(label + view.differences(fromEtcd: theirs)) }
    }
    print("etcd \(version):\n" + tally.sorted { $0.key < $1.key }.map { "\($1)\t\($0)" }.joined(separator: "\n"))
    await pair.close()
  }

  private func first(
    of faults: [EtcdFault], metBy step: RandomRequests.Step, in view: MemberView, _ pair: MixedPair
  ) async -> EtcdFault? {
    let situation = EtcdFault.Situation(step: step, view: view, sender: pair.etch.client(of: step.user, in: view))
    for fault in faults where await fault.isMet(situation) { return fault }
    return nil
  }

  /// - Returns: "done", or the error with which the member refused.
  private func send(
    _ step: RandomRequests.Step, to pair: MixedPair, in view: MemberView, _ label: String
  ) async throws -> String {
    let (receiver, other) = step.isSentToEtch ? (pair.etch, pair.etcd) : (pair.etcd, pair.etch)
    let client = receiver.client(of: step.user, in: view)
    do {
      switch step.request {
      case .operation(let operation):
        let answer = await operation.answer(of: client)
        if case .range = operation {
          let otherAnswer = await operation.answer(of: other.client(of: step.user, in: view))
          try #require(answer == otherAnswer, "\(label)")
        }
        if answer.revision == 0 { return String(answer.text.drop { $0 != " " }.dropFirst()) }
      case .grant(let request): _ = try await client.roleGrantPermission(request)
      case .alarm(let request): _ = try await client.alarm(request)
      case .access(_, let send): try await send(client)
      case .login:
        try await pair.logIn(step.user, at: receiver)
        // etch may not have applied the login yet, and must wait for it.
        try #require(
          try await pair.etch.client(of: step.user, in: view).verdict(onReading: "k0") != .invalid, "\(label)")
      case .moveLeader:
        // Only the leader tells a lease's time to live, so each member has to lead to show its own.
        let before = await leases(in: view, at: other)
        try await pair.moveLeader()
        try #require(await leases(in: view, at: other) == before, "\(label)")
      }
      return "done"
    } catch let error as EtcdError {
      return error.message
    }
  }

  private func leases(in view: MemberView, at member: MixedPair.Member) async -> [RandomOperations.Operation.Answer] {
    var answers: [RandomOperations.Operation.Answer] = []
    for id in view.leases {
      let operation = RandomOperations.Operation.timeToLive(.with { ($0.id, $0.keys) = (id, true) })
      answers.append(await operation.answer(of: member.root))
    }
    return answers
  }
}
