import EtcdAPI
import EtcdServer

/// Sends requests to random machines, one at a time, and records the responses. If there is none in time, it continues,
/// and the outcome stays unknown.
final class Client: @unchecked Sendable {
  private let cluster: Cluster
  private let history: History
  /// The pause between two requests.
  private let pause: ClosedRange<Duration>
  private(set) var isStopped = false
  /// The keys as last seen, for transactions that depend on them.
  private var known: [Int: Item] = [:]

  private static let timeout = Duration.milliseconds(1500)

  private var world: World { cluster.world }

  init(on cluster: Cluster, _ history: History, pause: ClosedRange<Duration>) {
    self.cluster = cluster
    self.history = history
    self.pause = pause
  }

  func stop() { isStopped = true }

  func run() {
    if isStopped { return }
    let next: @Sendable () -> Void = { [self] in
      world.after(world.duration(in: pause)) { [weak self] in self?.run() }
    }
    guard let machine = world.pick(cluster.serving) else { return next() }
    switch world.number(in: 0..<100) {
    case 0..<12: readOwnState(of: machine, revision: 0, then: next)
    case 12..<16: readOwnState(of: machine, revision: history.revision - Int64(world.number(in: 0..<20)), then: next)
    case 16..<18: compact(on: machine, then: next)
    default: ask(makeRequest(), of: machine) { _ in next() }
    }
  }

  // MARK: Requests

  /// Sends a request and records it for the checkers.
  /// - Parameter then: called with whether there was a response.
  func ask(_ request: Request, of machine: Machine, then: @escaping @Sendable (Bool) -> Void) {
    let index = history.begin(request, at: world.now)
    machine.call(timeout: Self.timeout) { node, completion in
      request.send(to: node, completion: completion)
    } then: { [self] (result: Result<Answer, EtcdError>?) in
      let outcome: String
      switch result {
      case .success(let answer):
        history.end(index, answer, at: world.now)
        for item in answer.found.joined() { known[item.key] = item }
        outcome = "\(answer)"
      case .failure(let error):
        if error.impliesNoEffect { history.reject(index) }
        outcome = error.message
      case nil: outcome = "nothing in time"
      }
      world.log("\(machine.name): \(request) -> \(outcome)")
      if case .success = result { then(true) } else { then(false) }
    }
  }

  /// Writes a key and then reads all, until both succeed, and stops.
  func writeAndRead(on machine: Machine) {
    if isStopped { return }
    ask(Request(then: [.put(0, value: history.nextValue())]), of: machine) { [self] isAnswered in
      guard isAnswered else {
        return world.after(.milliseconds(100)) { [weak self] in self?.writeAndRead(on: machine) }
      }
      ask(Request(then: [.get(0..<Keyspace.keyCount)]), of: machine) { [self] isAnswered in
        if isAnswered { stop() } else { writeAndRead(on: machine) }
      }
    }
  }

  /// Reads from a machine's own state, the latest or at a revision.
  private func readOwnState(of machine: Machine, revision: Int64, then: @escaping @Sendable () -> Void) {
    guard let process = machine.process else { return then() }
    let keys = pickKeys()
    let read = history.reads.begin(of: process.name, keys: keys, at: max(0, revision))
    var request = RangeRequest(keys)
    request.serializable = true
    request.revision = max(0, revision)
    machine.call(timeout: Self.timeout) { [request] node, completion in
      node.range(request, by: .root, then: completion)
    } then: { [self] (result: Result<RangeResponse, EtcdError>?) in
      if case .success(let response) = result {
        do throws(Violation) { try history.reads.end(read, Answer(response)) } catch { world.report(error) }
      }
      then()
    }
  }

  private func compact(on machine: Machine, then: @escaping @Sendable () -> Void) {
    var request = CompactionRequest()
    // Revisions that no member has reported yet are kept, so that the revision history has no gaps.
    request.revision = max(1, cluster.revisionHistory.revision - Int64(world.number(in: 0..<40)))
    machine.call(timeout: Self.timeout) { [request] node, completion in
      node.compact(request, by: .root, then: completion)
    } then: { (_: Result<CompactionResponse, EtcdError>?) in
      then()
    }
  }

  // MARK: Random requests

  private func pickKeys() -> Range<Int> {
    let first = world.number(in: 0..<Keyspace.keyCount)
    return world.chance(0.7) ? first..<first + 1 : first..<world.number(in: first + 1..<Keyspace.keyCount + 1)
  }

  private func makeRequest() -> Request {
    switch world.number(in: 0..<100) {
    case 0..<40: return Request(then: [.put(world.number(in: 0..<Keyspace.keyCount), value: history.nextValue())])
    case 40..<65: return Request(then: [.get(pickKeys())])
    case 65..<75: return Request(then: [.delete(pickKeys())])
    default: return makeTransaction()
    }
  }

  /// A transaction that depends on the last seen state of a key, which may be outdated.
  private func makeTransaction() -> Request {
    let keys = world.shuffled(Array(0..<Keyspace.keyCount))
    let item = known[keys[0]]
    let compare: Request.Compare =
      switch world.number(in: 0..<3) {
      case 0: .modified(keys[0], at: item?.modified ?? 0)
      case 1: .version(of: keys[0], isAbove: item?.version ?? 0)
      default: .value(of: keys[0], is: item?.value ?? 0)
      }
    var then: [Request.Operation] = [.put(keys[0], value: history.nextValue())]
    if world.chance(0.3) { then.append(.put(keys[1], value: history.nextValue())) }
    if world.chance(0.3) { then.append(.delete(keys[2]..<keys[2] + 1)) }
    if world.chance(0.5) { then.append(.get(pickKeys())) }
    return Request(compares: [compare], then: then, otherwise: [.get(pickKeys())])
  }
}

extension EtcdError {
  /// Whether it says that the request wasn't executed and never will be.
  fileprivate var impliesNoEffect: Bool {
    [EtcdError.noLeader, .leaderChanged, .tooManyRequests].contains { $0.message == message }
  }
}
