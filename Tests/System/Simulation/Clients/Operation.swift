/// A request and its response, as the client saw them.
struct Operation: Sendable {
  var request: Request
  var called: Duration
  /// Nil after a timeout or a failure. The request may still be executed at any later time, or never.
  var end: End?
  /// Whether the client was told that the request had no effect and never will.
  var isRejected = false

  struct End: Sendable {
    var returned: Duration
    var answer: Answer
  }

  /// The revision made by this operation, according to its response.
  var revisionMade: Int64? {
    guard let answer = end?.answer else { return nil }
    let operations = answer.isThen ? request.then : request.otherwise
    let isChanged = zip(operations, answer.found).contains { operation, found in
      switch operation {
      case .get: false
      case .put: true
      case .delete: !found.isEmpty
      }
    }
    return isChanged ? answer.revision : nil
  }
}

extension Operation: CustomStringConvertible {
  var description: String {
    let times = "\(called.milliseconds)…\(end?.returned.milliseconds ?? "?")"
    return "\(times) \(request) -> \(end.map { "\($0.answer)" } ?? "unknown")"
  }
}

extension Request: CustomStringConvertible {
  var description: String {
    let operations = then.map { "\($0)" }.joined(separator: ", ")
    if compares.isEmpty { return operations }
    let conditions = compares.map { "\($0)" }.joined(separator: ", ")
    return "if \(conditions) then \(operations) else \(otherwise.map { "\($0)" }.joined(separator: ", "))"
  }
}

extension Request.Operation: CustomStringConvertible {
  var description: String {
    switch self {
    case .get(let keys): "get \(keys.names)"
    case .put(let key, let value): "put k\(key) \(value)"
    case .delete(let keys): "del \(keys.names)"
    }
  }
}

extension Request.Compare: CustomStringConvertible {
  var description: String {
    switch self {
    case .value(let key, let value): "val(k\(key)) = \(value)"
    case .modified(let key, let revision): "mod(k\(key)) = \(revision)"
    case .version(let key, let version): "ver(k\(key)) > \(version)"
    }
  }
}

extension Answer: CustomStringConvertible {
  var description: String {
    let found = found.map { $0.isEmpty ? "nothing" : $0.map { "\($0)" }.joined(separator: " ") }
    return "revision \(revision)\(isThen ? "" : ", else"): \(found.joined(separator: ", "))"
  }
}

extension Item: CustomStringConvertible {
  var description: String { "k\(key)=\(value)@\(modified)" }
}

extension Range<Int> {
  fileprivate var names: String { count == 1 ? "k\(lowerBound)" : "k\(lowerBound)..k\(upperBound - 1)" }
}
