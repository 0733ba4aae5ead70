/// A record of the log: its kind and the bytes, which only the log's owner interprets.
public struct LogRecord: Sendable, Equatable {
  /// The record types, numbered as in etcd's `server/storage/wal`.
  public enum Kind: UInt64, Sendable {
    /// Identifies the member. Every segment has the same metadata record at its head.
    case metadata = 1
    case entry = 2
    /// Raft's hard state. It replaces the previous state, and is repeated at the head of every segment.
    case state = 3
    /// The checksum so far. The log writes these records itself and doesn't return them.
    case checksum = 4
    case snapshot = 5
  }

  public var kind: Kind
  public var payload: ArraySlice<UInt8>

  public init(_ kind: Kind, _ payload: ArraySlice<UInt8>) {
    self.kind = kind
    self.payload = payload
  }

  public init(_ kind: Kind, _ payload: [UInt8]) {
    self.init(kind, payload[...])
  }
}
