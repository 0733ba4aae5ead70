import EtcdAPI
import ShellCore

extension Command {
  package static let alarmList = Command(
    "alarm list", group: .maintenance, summary: "Shows the alarms that members have raised", examples: ["alarm list"],
    output: .plain, wordsMessage: "alarm list command accepts no arguments"
  ) { invocation in
    try await invocation.show(.alarm(try await invocation.etcd.alarm(.with { $0.action = .get })))
  }

  package static let alarmDisarm = Command(
    "alarm disarm", group: .maintenance, summary: "Clears the alarms", examples: ["alarm disarm"],
    effects: .administers,
    output: .plain, wordsMessage: "alarm disarm command accepts no arguments",
    asking: { invocation in
      // NOSPACE needs no confirmation: etcd raises it again if the database is still full.
      let raised = try await invocation.etcd.alarm(.with { $0.action = .get }).alarms
      return raised.contains { $0.alarm == .corrupt } ? "a member with corrupt data serves clients again. disarm?" : nil
    }
  ) { invocation in
    let raised = try await invocation.etcd.alarm(.with { $0.action = .get }).alarms
    try await invocation.show(.alarm(try await invocation.etcd.disarm(raised)))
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
