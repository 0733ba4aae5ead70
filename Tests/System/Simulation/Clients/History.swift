/// The requests and responses of all clients.
final class History: @unchecked Sendable {
  private(set) var operations: [Operation] = []
  var reads = SnapshotReadChecker()
  /// The highest revision in any response.
  private(set) var revision: Int64 = 1
  private var lastValue = 0

  /// Returns a value that hasn't been written before.
  func nextValue() -> Int {
    lastValue += 1
    return lastValue
  }

  /// Records that a request was sent.
  /// - Returns: its index, for ``end(_:_:at:)``.
  func begin(_ request: Request, at time: Duration) -> Int {
    operations.append(Operation(request: request, called: time))
    return operations.count - 1
  }

  func end(_ index: Int, _ answer: Answer, at time: Duration) {
    operations[index].end = Operation.End(returned: time, answer: answer)
    revision = max(revision, answer.revision)
  }

  /// Records that a request had no effect, according to its response.
  func reject(_ index: Int) { operations[index].isRejected = true }
}
