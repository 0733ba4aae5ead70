import EtcdAPI
import EtcdState

/// A command on its way into the log, and the caller that waits for its result.
final class Proposal: Identifiable, Sendable {
  let id: UInt64
  let command: LogCommand
  let caller: Caller
  /// When given, the command may be proposed only while this member leads in that term.
  let term: UInt64?
  let demand: ReplyDemand
  /// Called once, on any thread.
  let completion: EtcdNode.Completion<ApplyResult>

  init(
    id: UInt64, command: LogCommand, caller: Caller, term: UInt64? = nil, demand: ReplyDemand = .small,
    completion: @escaping EtcdNode.Completion<ApplyResult>
  ) {
    self.id = id
    self.command = command
    self.caller = caller
    self.term = term
    self.demand = demand
    self.completion = completion
  }

  /// The command as the log carries it.
  func entry(in stateMachine: StateMachine) throws -> RaftEntry {
    try command.entry(id: id, by: caller, mayHaveEtcd34: stateMachine.mayHaveEtcd34(with: command))
  }

  /// The NOSPACE alarm, to be proposed in place of this command, which the quota refuses. The caller gets the error
  /// after the alarm has been raised.
  func raisingAlarm(in stateMachine: StateMachine) -> Proposal {
    let quota = stateMachine.quota
    // The alarm can reuse the ID, because the refused command is never proposed.
    return Proposal(id: id, command: stateMachine.quotaAlarm(), caller: .root) { [completion] alarmResult in
      completion(alarmResult.flatMap { _ in .failure(.noSpace(quota)) })
    }
  }
}
