import Essentials
import EtcdAPI
import Keyspace
import Platform

// What can be learned about the processes of etcd members. Any of it may be unavailable.
extension Examiner {
  private static let inspectionTimeout = Duration.seconds(2)

  /// Like ``examine()``, but adds the members' flags, and the state of their data files if they run on this machine.
  package func examineWithProcesses() async -> Observation {
    var observation = await examine()
    observation.processes = await processes(in: observation)
    return observation
  }

  func processes(in observation: Observation) async -> [UInt64: MemberProcess] {
    guard let remote, !observation.isBehindProxy else { return [:] }
    let entries = await askAll(observation.reached) { probe -> (UInt64, MemberProcess)? in
      guard let id = probe.id else { return nil }
      return await withChildTasks { children in
        let commandLine = children.start {
          probe.isEtch
            ? nil : await remote.commandLine(ofMember: id, at: probe.endpoint, within: Self.inspectionTimeout)
        }
        let isConfiguredHere = observation.host?.runOverSSH == nil && observation.localProbe?.id == id
        let configured = isConfiguredHere ? observation.installation?.dataDirectory : nil
        let localProcess = await Self.runOnThread(until: .now + Self.inspectionTimeout) { () -> MemberProcess? in
          guard let startTime = probe.startTime,
            let directory = ProcessDirectory.member(id, inCluster: observation.clusterID, startTime: startTime)
          else { return nil }
          let storage = MemberStorage(of: directory, configuredDirectory: configured)
          // etch reports the loss of its files by itself, and its log has other messages.
          if probe.isEtch {
            return MemberProcess(storage: MemberStorage(freeForWAL: storage.freeForWAL, freeInodes: storage.freeInodes))
          }
          return MemberProcess(storage: storage, logs: LogSource.all(of: directory))
        }
        var process = localProcess ?? MemberProcess()
        if let configured, let free = process.storage?.leastFree, free < max(Limits.freeDiskSpace, probe.sizeInUse ?? 0)
        {
          let run = Self.localRunner(until: .now + Self.inspectionTimeout)
          process.storage?.largeFiles = await LargeFiles(near: configured, run: run)
        }
        if let flags = await commandLine.value().map(MemberFlags.init), flags.areInEffect { process.flags = flags }
        return (id, process)
      }
    }
    return Dictionary(uniqueKeysWithValues: entries.compactMap(\.self))
  }

  func loggedWarnings(of processes: [UInt64: MemberProcess], until deadline: ContinuousClock.Instant) async
    -> [UInt64: [LoggedWarning]]
  {
    let logs = processes.mapValues(\.logs).filter { !$0.value.isEmpty }
    if logs.isEmpty { return [:] }
    let end = min(deadline, .now + Self.inspectionTimeout)
    let warnings = await Self.runOnThread(until: end) {
      // Stop journalctl slightly early, because `runOnThread` abandons this thread at `end`.
      logs.mapValues { sources in
        sources.flatMap { $0.warnings(since: .now - Limits.recentLog, until: end - .milliseconds(200)) }
          .sorted { $0.time < $1.time }
      }
    }
    return warnings ?? [:]
  }

  /// Runs `read` on a thread that is abandoned at the deadline, because a hung disk can block a system call forever.
  static func runOnThread<Value: Sendable>(
    until deadline: ContinuousClock.Instant, _ read: @escaping @Sendable () -> Value?
  ) async -> Value? {
    let results = AsyncStream<Value> { continuation in
      startThread {
        if let value = read() { continuation.yield(value) }
        continuation.finish()
      }
    }
    return await cancelling(at: deadline) { await results.first { _ in true } }
  }
}
