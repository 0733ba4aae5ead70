import Dispatch
import Platform
import ShellOutput

/// Stops a program's processes, and names those that it kills or can't stop. All methods block.
///
/// A process is signalled only after its parent has exited, because the parent may need it to finish its own cleanup.
/// After the grace period, all remaining processes get SIGTERM, and then SIGKILL.
final class ProcessStopper {
  enum Reason {
    /// etch has received a signal.
    case signal
    /// The work must not continue, as after a lost lock.
    case cancellation
    /// The program has exited and left other processes running.
    case leftovers

    var gracePeriod: Duration { self == .cancellation ? .seconds(5) : .seconds(20) }

    /// How long a process may run after the program has exited. A filter, which reads a pipe, gets longer, because it
    /// may still be processing the program's last output.
    func delay(forFilter isFilter: Bool) -> Duration {
      switch (self, isFilter) {
      case (.leftovers, true): .seconds(10)
      case (.leftovers, false), (.signal, true): .seconds(1)
      case (.signal, false), (.cancellation, _): .zero
      }
    }
  }

  private var tree: ProcessTree  // The program and its descendants, which are called its members.
  private let owner: ChildProcess.Owner
  /// The last signal that each process has received. No signal is sent twice, as many programs would then skip cleanup.
  private var lastSignals: [pid_t: Int32] = [:]
  private var unstoppable: Set<pid_t> = []  // The processes that etch may not signal, or that survived SIGKILL.
  /// The descriptions of the signalled processes, which can't be looked up after they have exited.
  private var names: [pid_t: String] = [:]

  init(_ tree: ProcessTree, owner: ChildProcess.Owner) {
    self.tree = tree
    self.owner = owner
  }

  /// Returns when all processes have exited. Waits for those that can't be stopped only while an etcd lock is held.
  ///
  /// - Parameter signal: for the program itself. Its descendants get SIGTERM.
  func stop(because reason: Reason, with signal: Int32 = SIGTERM, isPatientWhileLocked: Bool = false) {
    var deadline = ContinuousClock.now + reason.gracePeriod
    if reason == .signal { recordGroupSignal() }
    send(signal, to: tree.findMembers().filter { $0 == tree.root && lastSignals[$0] == nil })
    var programEnd = ContinuousClock.now  // The last time at which the program was seen alive.
    func haveEnded(_ members: Set<pid_t>) -> Bool {
      if isProgramAlive(among: members) { programEnd = .now }
      let due = members.filter { isDue($0, among: members, because: reason, programEnd: programEnd) }
      for id in send(SIGTERM, to: due) where reason == .leftovers {
        let note = "note: sent SIGTERM to \(name(of: id)), which the program left running\n"
        report { $0.console.writeAtOnce(note) }
      }
      return members.isSubset(of: unstoppable)
    }
    if isPatientWhileLocked {
      wait(until: nil) { haveEnded($0) || !owner.holdsLock() }
      deadline = .now + reason.gracePeriod
    }
    if !wait(until: deadline, isDone: haveEnded) { forceStop(after: reason.gracePeriod) }
    if !unstoppable.isEmpty { wait(until: nil) { $0.isEmpty || !owner.holdsLock() } }
  }

  /// Kills all processes without giving them time to clean up.
  func killNow() {
    for id in killAll() { warn("killed \(name(of: id)), which was still running") }
  }

  /// If the last signal went to the whole process group, marks its members as signalled, so that none gets it twice.
  private func recordGroupSignal() {
    let members = tree.findMembers()
    if members.isEmpty { return }
    SignalWitness.waitForSignalDelivery()
    guard let signal = SignalWitness.stopAndGetSignal() else { return }
    // Mark only the members in etch's process group that it may signal (`kill` with 0). Skip those that ignore the
    // signal, as background jobs do with SIGINT, and `nohup` does with SIGHUP.
    for id in members where getpgid(id) == getpgrp() && kill(id, 0) == 0 && !ProcessTable.process(id, ignores: signal) {
      lastSignals[id] = signal
    }
  }

  private func isProgramAlive(among members: Set<pid_t>) -> Bool { tree.root.map(members.contains) ?? false }

  /// Whether it is time to send SIGTERM to a process.
  private func isDue(
    _ id: pid_t, among members: Set<pid_t>, because reason: Reason, programEnd: ContinuousClock.Instant
  ) -> Bool {
    // Don't signal a process a second time, unless etch itself has received SIGTERM.
    if lastSignals[id] != nil, Termination.lastSignal != SIGTERM { return false }
    // The program comes first. Any other process is due once its parent has exited and its delay has passed.
    if isProgramAlive(among: members) { return id == tree.root }
    guard let parent = ProcessTable.liveEntry(id)?.parent, !members.contains(parent) else { return false }
    return .now >= programEnd + reason.delay(forFilter: ProcessTable.isFilter(id))
  }

  private func forceStop(after gracePeriod: Duration) {
    let terminated = send(SIGTERM, to: tree.findMembers())
    // Allow some more time, because a shell runs its trap only after its current command has exited.
    if !terminated.isEmpty { wait(until: .now + .seconds(2)) { $0.isSubset(of: unstoppable) } }
    let killed = killAll()
    let reason = "because the program did not stop within \(gracePeriod.components.seconds) seconds"
    for id in terminated where !killed.contains(id) { warn("sent SIGTERM to \(name(of: id)), \(reason)") }
    for id in killed { warn("killed \(name(of: id)), \(reason)") }
  }

  /// - Returns: the processes that were killed.
  private func killAll() -> [pid_t] {
    var killed: [pid_t] = []
    wait(until: .now + .seconds(1)) { members in
      killed += send(SIGKILL, to: members)
      return members.isSubset(of: unstoppable)
    }
    // Give up on any survivor, such as a process that is blocked on a failed disk.
    for id in tree.findMembers().intersection(killed) { giveUp(on: id, because: "it does not react to SIGKILL") }
    return killed.filter { !unstoppable.contains($0) }
  }

  /// Sends a signal to the processes that have not received it yet, and returns those that were signalled.
  @discardableResult private func send(_ signal: Int32, to ids: Set<pid_t>) -> [pid_t] {
    var suspended: [pid_t] = []
    var refused: [pid_t] = []
    for id in ids.subtracting(unstoppable).sorted() where lastSignals[id] != signal {
      names[id] = name(of: id)
      if kill(id, SIGSTOP) == 0 { suspended.append(id) } else if errno == EPERM { refused.append(id) }
    }
    // Find the children now, while their suspended parents can neither exit nor start more of them.
    if !suspended.isEmpty { _ = tree.findMembers() }
    for id in suspended {
      kill(id, signal)
      kill(id, SIGCONT)
      lastSignals[id] = signal
    }
    for id in refused { giveUp(on: id, because: "etch has no permission to signal it") }
    return suspended
  }

  private func giveUp(on id: pid_t, because reason: String) {
    unstoppable.insert(id)
    let outcome = owner.holdsLock() ? "; keeping the lock until it exits" : ""
    warn("cannot stop \(name(of: id)), because \(reason)\(outcome)")
  }

  /// Describes a process by name and PID, without its arguments, which may contain a password.
  private func name(of id: pid_t) -> String {
    guard let name = ProcessTable.name(of: id) else { return names[id] ?? "process \(id)" }
    return "\(name.escapingControls) (PID \(id))"
  }

  private func warn(_ message: String) { report { $0.warn(message) } }

  /// Writes on another thread with a timeout, so that a full pipe on standard error doesn't keep etch from exiting.
  private func report(_ write: @escaping @Sendable (ChildProcess.Owner) -> Void) {
    let written = DispatchSemaphore(value: 0)
    startThread { [owner] in
      write(owner)
      written.signal()
    }
    _ = written.wait(timeout: .now() + .seconds(1))
  }

  /// Polls the processes until `isDone` is true. Returns false if the deadline passes first.
  @discardableResult private func wait(
    until deadline: ContinuousClock.Instant?, isDone: (_ members: Set<pid_t>) -> Bool
  ) -> Bool {
    var microseconds: useconds_t = 1000
    while !isDone(tree.findMembers()) {
      if let deadline, .now > deadline { return false }
      usleep(microseconds)
      microseconds = min(microseconds * 2, 50_000)
    }
    return true
  }
}
