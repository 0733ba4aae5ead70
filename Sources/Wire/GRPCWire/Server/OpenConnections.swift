import NIOCore
import Synchronization

/// The open connections of one or more listeners.
public final class OpenConnections: Sendable {
  public struct Entry: Sendable {
    public let peer: Peer
    public let opened = NIODeadline.now()
    fileprivate let loop: any EventLoop
  }

  private let entries = Mutex<[Int: Entry]>([:])
  private let lastID = Atomic(0)

  public init() {}

  /// Registers a connection until it closes, and returns its client.
  func add(_ channel: any Channel) -> Peer {
    let id = lastID.add(1, ordering: .relaxed).newValue
    var peer = Peer(address: channel.remoteAddress)
    peer.connectionID = id
    entries.withLock { $0[id] = Entry(peer: peer, loop: channel.eventLoop) }
    channel.closeFuture.whenComplete { [self] _ in entries.withLock { $0[id] = nil } }
    return peer
  }

  public var all: [Entry] { entries.withLock { Array($0.values) } }

  /// The event loop of the only connection; nil if there are none or several.
  public var onlyLoop: (any EventLoop)? { entries.withLock { $0.count == 1 ? $0.values.first?.loop : nil } }
}
