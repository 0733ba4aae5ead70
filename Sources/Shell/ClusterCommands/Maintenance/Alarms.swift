import EtcdAPI
import ShellCore

extension Command {
  package static let alarmList = Command(
    "alarm list", group: .maintenance, summary: "Lists the active alarms", examples: ["alarm list"],
    output: .plain, arityMessage: "alarm list command accepts no arguments"
  ) { invocation in
    let response = try await invocation.etcd.alarm(.with { $0.action = .get })
    try await invocation.show(.alarm(response))
    if response.alarms.isEmpty { invocation.hint("there are no active alarms") }
  }

  package static let alarmDisarm = Command(
    "alarm disarm", group: .maintenance, summary: "Clears all active alarms", examples: ["alarm disarm"],
    effects: [.administers, .maintains],
    output: .plain, arityMessage: "alarm disarm command accepts no arguments",
    asking: { invocation in
      // NOSPACE needs no confirmation: etcd raises it again if the database is still full.
      let raised = try await invocation.etcd.alarm(.with { $0.action = .get }).alarms
      guard raised.contains(where: { $0.alarm == .corrupt }) else { return nil }
      return "Any member that still has corrupt data will serve clients again. Disarm the CORRUPT alarm?"
    }
  ) { invocation in
    let raised = try await invocation.etcd.alarm(.with { $0.action = .get }).alarms
    try await invocation.show(.alarm(try await invocation.etcd.disarm(raised)))
    if raised.isEmpty { invocation.hint("there are no active alarms to disarm") }
  }
}

extension Etcd {
  /// As etcdctl does, disarms each alarm separately, and returns the result without a header.
  func disarm(_ alarms: [AlarmMember]) async throws(EtcdError) -> AlarmResponse {
    var disarmed = AlarmResponse()
    for raised in alarms {
      let request = AlarmRequest.with {
        $0.action = .deactivate
        $0.memberID = raised.memberID
        $0.alarm = raised.alarm
      }
      disarmed.alarms += try await alarm(request).alarms
    }
    return disarmed
  }
}
