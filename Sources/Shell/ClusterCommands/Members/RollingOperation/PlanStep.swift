import Diagnosis
import EtcdAPI

/// One line in the plan of a ``RollingOperation``.
struct PlanStep {
  /// The text in the `steps` field of a dry run. Scripts may depend on it.
  let field: String
  /// The text in the printed plan.
  let text: String

  init(_ field: String, plainly text: String? = nil) {
    self.field = field
    self.text = text ?? field
  }

  /// Mentions the leadership transfer that precedes this step if the member is the leader.
  func afterLeadershipTransfer(from member: Member?, in cluster: Observation) -> PlanStep {
    guard let member, cluster.leads(member), cluster.nextLeader(after: member, preferring: []) != nil else {
      return self
    }
    return PlanStep("hand over the lead, and \(field)", plainly: "transfer leadership, then \(text)")
  }
}
