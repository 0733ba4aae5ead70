/// A transaction on the keys 0, 1, 2 …. Without compares and with a single operation, it is sent as a put, range or
/// delete.
struct Request: Sendable, Equatable {
  enum Operation: Sendable, Equatable {
    case get(Range<Int>)
    /// Every put writes a unique value, so a reader can tell which put it came from.
    case put(Int, value: Int)
    case delete(Range<Int>)
  }

  /// A key that doesn't exist has modification revision and version 0.
  enum Compare: Sendable, Equatable {
    case value(of: Int, is: Int)
    case modified(Int, at: Int64)
    case version(of: Int, isAbove: Int64)
  }

  var compares: [Compare] = []
  var then: [Operation]
  var otherwise: [Operation] = []

  /// The values of all puts, executed or not.
  var valuesPut: [Int] {
    (then + otherwise).compactMap { if case .put(_, let value) = $0 { value } else { nil } }
  }
}

/// The response to a request.
struct Answer: Sendable, Hashable {
  /// The revision, including the request's own writes.
  var revision: Int64
  /// Whether all compares succeeded.
  var isThen = true
  /// The keys found by each operation; for writes, as they were before.
  var found: [[Item]]
}

/// An existing key.
struct Item: Sendable, Hashable {
  var key: Int
  var value: Int
  var created: Int64
  var modified: Int64
  var version: Int64
}
