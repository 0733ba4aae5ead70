import Synchronization

/// A metric's type, as Prometheus names it.
public enum MetricKind: String, Sendable {
  case counter, gauge, histogram
}

/// Metrics with the same name and different label values. Each is created on first use. A lookup takes a lock, so code
/// that updates a metric often should keep a reference to it.
public final class MetricFamily<Metric: Sendable>: Sendable {
  /// The names of the labels, in the order of their values.
  public let labels: [String]
  private let make: @Sendable () -> Metric
  private let members = Mutex<[[String]: Metric]>([:])

  init(labels: [String], make: @escaping @Sendable () -> Metric) {
    self.labels = labels
    self.make = make
  }

  /// The metric with these label values.
  public subscript(values: String...) -> Metric {
    precondition(values.count == labels.count, "one value for each of \(labels)")
    return members.withLock { members in
      if let member = members[values] { return member }
      let member = make()
      members[values] = member
      return member
    }
  }

  /// All metrics, sorted by their label values.
  var sorted: [(labels: [Label], metric: Metric)] {
    members.withLock { Array($0) }
      .sorted { $0.key.lexicographicallyPrecedes($1.key) }
      .map { values, metric in (zip(labels, values).map(Label.init), metric) }
  }
}

/// A label and its value, such as `grpc_code="OK"`.
public struct Label: Sendable, Equatable {
  public var name: String
  public var value: String

  public init(_ name: String, _ value: String) {
    self.name = name
    self.value = value
  }
}

/// A value of a computed metric.
public struct Sample: Sendable {
  public var labels: [Label]
  public var value: Double

  public init(_ value: Double, labels: [Label] = []) {
    self.labels = labels
    self.value = value
  }
}
