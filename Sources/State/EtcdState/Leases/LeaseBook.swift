/// The granted leases and their times to live: the replicated part of lease handling.
///
/// Deadlines are in ``ExpiryQueue``. Only the store records which keys a lease has, so no second list can disagree.
public struct LeaseBook: Sendable, Equatable {
  public struct Grant: Sendable, Equatable {
    /// Seconds as granted.
    public var timeToLive: Int64
    /// Seconds left at the lease's last checkpoint; 0 if it has none.
    public var remaining: Int64

    public init(timeToLive: Int64, remaining: Int64 = 0) {
      self.timeToLive = timeToLive
      self.remaining = remaining
    }

    /// The seconds that the lease has left when a new leader takes over as the primary lessor.
    public var renewal: Int64 { remaining > 0 ? remaining : timeToLive }
  }

  /// Why a lease request is refused (server/lease/lessor.go).
  public enum Refusal: Error, Sendable, Equatable {
    case notFound, exists, timeToLiveTooLarge
  }

  /// etcd's limit, about 285 years.
  public static let maximumTimeToLive: Int64 = 9_000_000_000

  /// Shorter grants are extended to this many seconds. etcd uses 1.5 election timeouts, rounded up.
  public var minimumTimeToLive: Int64
  public private(set) var grants: [Int64: Grant] = [:]

  public init(minimumTimeToLive: Int64 = 2) { self.minimumTimeToLive = minimumTimeToLive }

  public subscript(id: Int64) -> Grant? { grants[id] }

  public var ids: [Int64] { grants.keys.sorted() }

  /// - Returns: the granted time to live in seconds.
  @discardableResult
  public mutating func grant(_ id: Int64, timeToLive: Int64) throws(Refusal) -> Int64 {
    if id == 0 { throw .notFound }
    if timeToLive > Self.maximumTimeToLive { throw .timeToLiveTooLarge }
    if grants[id] != nil { throw .exists }
    let granted = max(timeToLive, minimumTimeToLive)
    grants[id] = Grant(timeToLive: granted)
    return granted
  }

  public mutating func revoke(_ id: Int64) throws(Refusal) {
    if grants.removeValue(forKey: id) == nil { throw .notFound }
  }

  /// Records the seconds that a lease has left; 0 clears them. A missing lease is ignored, as in etcd.
  public mutating func checkpoint(_ id: Int64, remaining: Int64) { grants[id]?.remaining = remaining }

  /// Adds a lease from a checkpoint file.
  public mutating func restore(_ id: Int64, _ grant: Grant) {
    grants[id] = Grant(timeToLive: max(grant.timeToLive, minimumTimeToLive), remaining: grant.remaining)
  }
}
