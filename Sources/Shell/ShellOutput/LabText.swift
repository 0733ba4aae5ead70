import EtcdAPI
import GoText

// Sentences for the actions and events of an embedded cluster, as its commands, the timeline and the prompt show them.

extension LabAction {
  public var text: String {
    switch self {
    case .stop(let node): "\(node) stopped"
    case .kill(let node): "\(node) killed"
    case .start(let node): "\(node) started"
    case .pause(let node): "\(node) paused"
    case .resume(let node): "\(node) resumed"
    case .partition(let groups):
      "cut: " + groups.map { $0.joined(separator: ",") }.joined(separator: " | ")
        + (groups.count == 1 ? " | the others" : "")
    case .delay(.zero, let from, let to): "messages from \(from) to \(to) are no longer delayed"
    case .delay(let delay, let from, let to): "messages from \(from) to \(to) are delayed by \(GoValue.text(delay))"
    case .drop(0, let from, let to): "messages from \(from) to \(to) are no longer dropped"
    case .drop(let share, let from, let to): "\(Percent.text(share)) of messages from \(from) to \(to) are dropped"
    case .slowDisk(let node, .zero): "fsync on \(node) is no longer delayed"
    case .slowDisk(let node, let delay): "each fsync on \(node) is delayed by \(GoValue.text(delay))"
    case .heal: "removed all network and disk faults"
    }
  }
}

extension LabEvent.Kind {
  public var text: String {
    switch self {
    case .done(let action): action.text
    case .campaigns(let node, let term): "\(node) campaigns for term \(term)"
    case .leads(let node, let term): "\(node) leads term \(term)"
    case .commits(let entries):
      entries.count == 1
        ? "entry \(entries.lowerBound) is committed"
        : "entries \(entries.lowerBound) to \(entries.upperBound) are committed"
    case .quorumLost(let quorum): "no quorum: \(quorum)"
    case .removed(let node): "the removed \(node) has ended"
    case .failed(let node, let reason): "\(node) has ended: \(reason)"
    }
  }

  /// The text that the prompt shows as soon as the event happens. Nil for campaigns, for actions, which the user has
  /// just typed, and for commits, which are too frequent.
  public var notice: String? {
    switch self {
    case .leads: text
    case .removed(let node): "\(node) stopped because it was removed from the cluster"
    case .failed(let node, let reason): "\(node) failed: \(reason)"
    // The prompt itself shows how many members are left.
    case .quorumLost: "the cluster has lost quorum"
    case .done, .campaigns, .commits: nil
    }
  }

  /// The state that the notice describes, which a later notice can supersede. Nil if it only reports what happened.
  public var subject: String? {
    switch self {
    case .leads: "leader"
    case .quorumLost: "quorum"
    case .removed, .failed, .done, .campaigns, .commits: nil
    }
  }

  public func isStillTrue(given quorum: LabQuorum) -> Bool {
    switch self {
    case .leads(let node, _): quorum.leader == node
    case .quorumLost: !quorum.isReached
    case .removed, .failed, .done, .campaigns, .commits: true
    }
  }
}

/// Converts between a fraction and a percentage such as `30%` or `30`.
public enum Percent {
  static func text(_ share: Double) -> String {
    let tenths = Int((share * 1000).rounded())
    return tenths % 10 == 0 ? "\(tenths / 10)%" : "\(tenths / 10).\(tenths % 10)%"
  }

  /// Returns the share as a number from 0 to 1; nil if the text isn't a percentage.
  public static func share(_ text: String) -> Double? {
    let digits = text.hasSuffix("%") ? text.dropLast() : text[...]
    guard digits.allSatisfy({ ($0.isASCII && $0.isNumber) || $0 == "." }), let percent = Double(digits), percent <= 100
    else { return nil }
    return percent / 100
  }
}
