/// The faults of the network and the disks, by the names of the nodes.
public struct Faults: Sendable, Equatable {
  /// Groups of nodes that can't reach each other, or empty for no partition. Unlisted nodes form one more group.
  public var partition: [[String]] = []
  /// The added latency of messages on each route.
  public var delays: [LabNetwork.Route: Duration] = [:]
  /// The share of messages that are lost, above 0 and up to 1.
  public var dropRates: [LabNetwork.Route: Double] = [:]
  /// The added time of each fsync.
  public var syncDelays: [String: Duration] = [:]

  public init() {}

  /// Whether messages can get through a route: both ends are in the same group, and not every message is dropped.
  public func isOpen(_ route: LabNetwork.Route) -> Bool {
    group(of: route.from) == group(of: route.to) && dropRates[route, default: 0] < 1
  }

  /// Whether two nodes can communicate, in both directions.
  public func areConnected(_ one: String, _ other: String) -> Bool {
    let route = LabNetwork.Route(from: one, to: other)
    return isOpen(route) && isOpen(route.reversed)
  }

  private func group(of name: String) -> Int? { partition.firstIndex { $0.contains(name) } }
}
