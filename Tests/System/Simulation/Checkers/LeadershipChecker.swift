import EtcdAPI

/// Checks that each term has one leader: only one member may send the messages that leaders send.
struct LeadershipChecker {
  private var leaders: [UInt64: UInt64] = [:]

  var termCount: Int { leaders.count }

  mutating func observe(_ message: RaftMessage) throws(Violation) {
    switch message.type {
    case .msgApp, .msgHeartbeat, .msgSnap: break
    default: return
    }
    let leader = leaders[message.term] ?? message.from
    guard leader == message.from else {
      let names = [leader, message.from].map { String($0, radix: 16) }.joined(separator: " and ")
      throw Violation("one leader a term", "\(names) lead term \(message.term)")
    }
    leaders[message.term] = leader
  }
}
