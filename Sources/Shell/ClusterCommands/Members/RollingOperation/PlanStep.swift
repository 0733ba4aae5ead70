import Diagnosis
import EtcdAPI

/// One line in the plan of a ``RollingOperation``.
struct PlanStep {
  /// The text in the `steps` field of a dry run. Scripts may depend on it.
  let scriptText: String
  /// The text in the printed plan.
  let text: String

  init(_ scriptText: String, plainly text: String? = nil) {
    self.scriptText = scriptText
    self.text = text ?? scriptText
  }

  /// Prefixes this step with the leadership transfer, if the member is the leader and has a possible successor.
  func afterLeadershipTransfer(from member: Member?, in cluster: Observation) -> PlanStep {
    guard let member, cluster.leads(member), cluster.nextLeader(after: member, preferring: []) != nil else {
      return self
    }
    return PlanStep("hand over the lead, and \(scriptText)", plainly: "transfer leadership, then \(text)")
  }
}
