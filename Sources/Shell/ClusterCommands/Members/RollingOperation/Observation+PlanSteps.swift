import Diagnosis
import EtcdAPI

extension Observation {
  /// A line in the plan of a ``RollingOperation``. It begins with the leadership transfer, if the member is the leader
  /// and has a possible successor.
  func step(_ text: String, afterLeadershipTransferFrom member: Member?) -> String {
    guard let member, leads(member), nextLeader(after: member, preferring: []) != nil else { return text }
    return "transfer leadership, then \(text)"
  }
}
