/// A check that could not be run.
package struct Omission: Sendable, Equatable {
  /// The kind of check. Scripts depend on the raw values.
  package enum Check: String, Sendable {
    case member, status, alarms, quota, metrics, certificates, hashes, leases, contents, churn, peers
  }

  package var check: Check
  package var member: String?
  package var reason: String

  init(_ check: Check, of member: String? = nil, _ reason: String) {
    self.check = check
    self.member = member
    self.reason = reason
  }
}

extension [Omission] {
  /// One `not checked:` line for each combination of check and reason, naming the members that it applies to.
  package var sentences: [String] {
    var sentences: [String] = []
    var remaining = self
    while let first = remaining.first {
      func isSimilar(_ other: Omission) -> Bool { other.check == first.check && other.reason == first.reason }
      let members = remaining.filter(isSimilar).compactMap(\.member)
      remaining.removeAll(where: isSimilar)
      sentences.append("not checked: \(first.check.title(for: members)): \(first.reason)")
    }
    return sentences
  }
}

extension Omission.Check {
  fileprivate func title(for members: [String]) -> String {
    let subject: String
    switch self {
    case .member: return proseList(members)
    case .metrics: subject = "the disk, network, requests, history and watchers"
    case .contents: subject = "which keys use the most space"
    case .peers: subject = "other machines"
    case .churn: subject = "which keys change most often"
    case .hashes: subject = "whether all members have the same data"
    default: subject = "the \(rawValue)"
    }
    if members.isEmpty { return subject }
    let noun = members.count == 1 ? "member" : "members"
    return "\(subject) of \(noun) \(proseList(members))"
  }
}
