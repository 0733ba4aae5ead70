/// The facts about an etcd member's process that come from neither its API nor its metrics.
struct MemberProcess: Sendable {
  var flags: MemberFlags?
  var storage: MemberStorage?
  var logs: [LogSource] = []
}

extension Observation {
  func process(of probe: Probe) -> MemberProcess? { probe.id.flatMap { processes[$0] } }

  func loggedWarnings(of probe: Probe) -> [LoggedWarning] { probe.id.flatMap { window?.loggedWarnings[$0] } ?? [] }
}
