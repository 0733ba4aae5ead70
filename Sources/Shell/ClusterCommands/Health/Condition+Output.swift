import Diagnosis
import EtcdAPI
import ShellOutput

extension Observation.Condition {
  /// The text that tables show in place of a member's status, also to scripts; nil if the status is available.
  var statusPlaceholder: String? {
    switch self {
    case .serving, .leaderless, .stalled: nil
    case .down, .unknown, .unstarted: "no answer"
    case .unreachable: "not reached"
    case .refusing: "refused"
    case .foreign: "foreign"
    }
  }

  /// What is wrong with a member, worded for a person; nil if the member is serving.
  var trouble: String? {
    switch self {
    case .leaderless: "no leader"
    case .stalled, .unstarted, .unknown: rawValue
    case .serving, .down, .unreachable, .refusing, .foreign: statusPlaceholder
    }
  }

  /// Styles `text` as a table cell. A member that may still serve other clients gets the milder warning style.
  func field(_ text: String) -> Records.Field {
    switch self {
    case .serving: .text(text)
    case .unreachable, .unknown, .refusing: .warning(text)
    case .down, .unstarted, .foreign, .leaderless, .stalled: .problem(text)
    }
  }

  /// The leader column for a person, which also shows what is wrong with the member.
  func leaderField(isLeader: Bool?) -> Records.Field {
    guard let trouble else { return isLeader.map { .flag($0) } ?? .nothing }
    let isStalledLeader = self == .stalled && isLeader == true
    return field(isStalledLeader ? "yes (\(trouble))" : trouble)
  }
}

extension LabMember.Condition {
  var field: Records.Field { self == .up ? .text(rawValue) : .problem(rawValue) }
}

extension LabMember.Role {
  var field: Records.Field { self == .candidate || self == .preCandidate ? .warning(rawValue) : .text(rawValue) }
}
