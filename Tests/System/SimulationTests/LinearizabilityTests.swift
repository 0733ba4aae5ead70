import Testing

@testable import Simulation

/// Histories written by hand: the values put at each revision from 2 on, and the operations with their start, end,
/// request and response.
@Suite struct LinearizabilityTests {
  private static func put(_ value: Int) -> Request { Request(then: [.put(0, value: value)]) }
  private static let get = Request(then: [.get(0..<1)])

  private static func item(_ value: Int, at revision: Int64, version: Int64 = 1) -> Item {
    Item(key: 0, value: value, created: revision - version + 1, modified: revision, version: version)
  }

  private static func operation(
    _ called: Int, _ returned: Int, _ request: Request, _ revision: Int64, _ found: Item?
  ) -> Operation {
    let answer = Answer(revision: revision, found: [found.map { [$0] } ?? []])
    return Operation(
      request: request, called: .seconds(called), end: .init(returned: .seconds(returned), answer: answer))
  }

  private static func unknown(_ called: Int, _ request: Request) -> Operation {
    Operation(request: request, called: .seconds(called))
  }

  private func isLinearizable(_ history: [Operation], _ revisionHistory: RevisionHistory) -> Bool {
    do throws(Violation) { try LinearizabilityChecker.check(history, against: revisionHistory) } catch { return false }
    return true
  }

  private static func revisionHistory(_ values: [Int]) throws -> RevisionHistory {
    let writes = values.enumerated().map { index, value in
      let revision = Int64(index + 2)
      return Write(revision: revision, key: 0, item: item(value, at: revision, version: revision - 1))
    }
    return try revisionHistory(writes)
  }

  private static func revisionHistory(_ writes: [Write]) throws -> RevisionHistory {
    var revisionHistory = RevisionHistory()
    var next: Int64 = 2
    try revisionHistory.add(writes, from: &next, by: "node-1")
    return revisionHistory
  }

  static let linearizable: [(String, [Int], [Operation])] = [
    (
      "one operation after another",
      [1],
      [
        operation(0, 1, put(1), 2, nil),
        operation(2, 3, get, 2, item(1, at: 2)),
      ]
    ),
    (
      "a read during a write returns the state before it",
      [1],
      [
        operation(0, 9, put(1), 2, nil),
        operation(1, 2, get, 1, nil),
      ]
    ),
    (
      "a write takes effect long after its client's timeout",
      [1],
      [
        unknown(0, put(1)),
        operation(1, 2, get, 1, nil),
        operation(3, 4, get, 1, nil),
        operation(5, 6, get, 2, item(1, at: 2)),
      ]
    ),
    (
      "a write without a response never takes effect",
      [2],
      [
        unknown(0, put(1)),
        operation(1, 2, put(2), 2, nil),
        operation(3, 4, get, 2, item(2, at: 2)),
      ]
    ),
    (
      "a write without a response takes effect, but no one reads it",
      [1, 2],
      [
        unknown(0, put(1)),
        unknown(0, Request(then: [.delete(1..<2)])),
        operation(1, 2, put(2), 3, item(1, at: 2)),
        operation(3, 4, get, 3, item(2, at: 3, version: 2)),
      ]
    ),
  ]

  @Test(arguments: linearizable)
  func `This history is linearizable`(_ what: String, _ values: [Int], _ history: [Operation]) throws {
    #expect(isLinearizable(history, try Self.revisionHistory(values)), "\(what)")
  }

  static let notLinearizable: [(String, [Int], [Operation])] = [
    (
      "a stale read",
      [1],
      [
        operation(0, 1, put(1), 2, nil),
        operation(2, 3, get, 1, nil),
      ]
    ),
    (
      "an acknowledged write is lost",
      [1],
      [
        operation(0, 1, put(1), 2, nil),
        operation(2, 3, put(2), 2, nil),
        operation(4, 5, get, 2, item(2, at: 2)),
      ]
    ),
    (
      "revisions in a different order than the writes",
      [2, 1],
      [
        operation(0, 1, put(1), 3, item(2, at: 2)),
        operation(2, 3, put(2), 2, nil),
      ]
    ),
    (
      "a write without a response is read, then missing",
      [1],
      [
        unknown(0, put(1)),
        operation(1, 2, get, 2, item(1, at: 2)),
        operation(3, 4, get, 1, nil),
      ]
    ),
    (
      "a write is read before it was requested",
      [1],
      [
        operation(0, 1, get, 2, item(1, at: 2)),
        unknown(2, put(1)),
      ]
    ),
    (
      "a revision without a request that explains it",
      [1, 9, 2],
      [
        operation(0, 1, put(1), 2, nil),
        operation(2, 3, put(2), 4, item(1, at: 2)),
      ]
    ),
    (
      "a transaction with a false compare reports success",
      [1, 3],
      [
        operation(0, 1, put(1), 2, nil),
        Operation(
          request: Request(
            compares: [.value(of: 0, is: 2)], then: [.put(0, value: 3)], otherwise: [.get(0..<1)]),
          called: .seconds(2),
          end: .init(returned: .seconds(3), answer: Answer(revision: 3, isThen: true, found: [[item(1, at: 2)]]))),
      ]
    ),
  ]

  @Test(arguments: notLinearizable)
  func `This history isn't linearizable`(_ what: String, _ values: [Int], _ history: [Operation]) throws {
    #expect(!isLinearizable(history, try Self.revisionHistory(values)), "\(what)")
  }

  @Test func `A delete without a response explains only one revision`() throws {
    var writes: [Write] = []
    var history: [Operation] = []
    for (index, key) in [0, nil, 0, 1, nil].enumerated() {
      let revision = Int64(index + 2)
      let item = key.map { Item(key: $0, value: index, created: revision, modified: revision, version: 1) }
      writes.append(Write(revision: revision, key: key ?? 0, item: item))
      guard let key else { continue }
      let answer = Answer(revision: revision, found: [[]])
      history.append(
        Operation(
          request: Request(then: [.put(key, value: index)]), called: .seconds(index),
          end: .init(returned: .seconds(index), answer: answer)))
    }
    let revisionHistory = try Self.revisionHistory(writes)
    // k0 was deleted twice. The second time, k1 existed and wasn't deleted.
    let (one, both) = (Request(then: [.delete(0..<1)]), Request(then: [.delete(0..<2)]))
    #expect(isLinearizable(history + [Self.unknown(0, one), Self.unknown(0, both)], revisionHistory))
    #expect(isLinearizable(history + [Self.unknown(0, both), Self.unknown(4, one)], revisionHistory))
    #expect(!isLinearizable(history + [Self.unknown(0, both), Self.unknown(0, both)], revisionHistory))
    #expect(!isLinearizable(history + [Self.unknown(0, one), Self.unknown(3, both)], revisionHistory))
    #expect(!isLinearizable(history + [Self.unknown(0, one)], revisionHistory))
  }

  @Test func `One wrong response among many concurrent ones is detected`() throws {
    let (history, revisionHistory) = try Self.simultaneousHistory(count: 400)
    #expect(isLinearizable(history, revisionHistory))
    for place in [10, 200, 399] {
      var wrong = history
      wrong[place].end?.answer.found = [[Self.item(-1, at: 1)]]
      #expect(!isLinearizable(wrong, revisionHistory))
    }
  }

  /// Operations of 20 concurrent clients, executed by the model. Every tenth gets no response.
  private static func simultaneousHistory(count: Int) throws -> ([Operation], RevisionHistory) {
    let world = World(seed: 7)
    var state = Keyspace()
    var history: [Operation] = []
    var writes: [Write] = []
    for moment in 0..<count {
      let key = world.number(in: 0..<Keyspace.keyCount)
      let request = Request(
        then: [world.chance(0.7) ? .put(key, value: moment) : world.chance(0.5) ? .get(0..<6) : .delete(key..<key + 1)])
      var operation = Operation(request: request, called: .seconds(moment - world.number(in: 0..<20)))
      if moment % 10 != 5 || world.chance(0.5) {
        let before = state.revision
        let answer = state.apply(request)
        if state.revision > before {
          writes.append(Write(revision: state.revision, key: key, item: state[key..<key + 1].first))
        }
        if moment % 10 != 5 {
          operation.end = .init(returned: .seconds(moment + world.number(in: 0..<20)), answer: answer)
        }
      }
      history.append(operation)
    }
    return (history, try revisionHistory(writes))
  }
}
