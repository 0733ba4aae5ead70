import EtcdAPI
import EtcdState
import Foundation

/// Checks Raft's guarantees for logs (paper, figure 3) in the messages that leaders send.
///
///     log matching          an index and a term identify one entry in all logs
///     leader completeness   a committed entry is in the log of every later leader
///     commit rule           a leader commits entries of earlier terms only by an entry of its own term (paper, 5.4.2)
struct LogChecker {
  private struct Place: Hashable {
    var index: UInt64
    var term: UInt64
  }

  private var entries: [Place: Data] = [:]
  /// For each committed index, the entry's term, and the first term in which a leader sent it as committed.
  private var committed: [UInt64: (term: UInt64, since: UInt64)] = [:]

  private var leaders: [UInt64: UInt64] = [:]
  /// The terms of the entries that each term's leader has sent, by index.
  private var sentTerms: [UInt64: [UInt64: UInt64]] = [:]
  /// The highest commit index sent so far.
  private var lastCommitted: UInt64 = 0

  mutating func observe(_ message: RaftMessage) throws(Violation) {
    switch message.type {
    case .msgApp: try observe(entriesIn: message)
    case .msgHeartbeat, .msgSnap:
      // Their commit index can be lower than the leader's.
      lastCommitted = max(lastCommitted, message.commit, message.snapshot.metadata.index)
      return
    default: return
    }
    leaders[message.term] = message.from
    guard message.commit > lastCommitted else { return }
    lastCommitted = message.commit
    // The entries of the initial members have term 1 and are committed from the beginning. An earlier leader may have
    // committed an entry in its own term without announcing it.
    guard let term = sentTerms[message.term]?[message.commit], term > 1, term != message.term,
      leaders[term] != message.from
    else { return }
    throw Violation(
      "leaders commit by entries of their own term",
      "the leader of term \(message.term) committed entry \(message.commit) of term \(term) without one of its own")
  }

  private mutating func observe(entriesIn message: RaftMessage) throws(Violation) {
    try observe(Place(index: message.index, term: message.logTerm), in: message)
    for entry in message.entries {
      let place = Place(index: entry.index, term: entry.term)
      // Members that can't read an old form get the same command in a new one.
      let data = V2Request.convert(entry, for: 0)?.data ?? entry.data
      if let known = entries[place], known != data {
        throw Violation("logs match", "there are two different entries \(entry.index) of term \(entry.term)")
      }
      entries[place] = data
      try observe(place, in: message)
    }
  }

  private mutating func observe(_ place: Place, in message: RaftMessage) throws(Violation) {
    sentTerms[message.term, default: [:]][place.index] = place.term
    // A sole member sends no messages in its term. Only it can be the first to send that term's entries later.
    if leaders[place.term] == nil { leaders[place.term] = message.from }
    if let known = committed[place.index], known.term != place.term, known.since <= message.term {
      throw Violation(
        "leaders have every committed entry",
        "the leader of term \(message.term) has entry \(place.index) of term \(place.term), "
          + "but that of term \(known.term) was committed in term \(known.since)")
    }
    if place.index <= message.commit {
      let since = min(committed[place.index]?.since ?? message.term, message.term)
      committed[place.index] = (place.term, since)
    }
  }
}
