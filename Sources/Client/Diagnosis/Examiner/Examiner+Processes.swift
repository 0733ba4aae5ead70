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
      guard let id = probe.id, !probe.isEtch else { return nil }
      async let commandLine = remote.commandLine(ofMember: id, at: probe.endpoint, within: Self.inspectionTimeout)
      var process = MemberProcess()
      if let startTime = probe.startTime {
        process.storage = await Self.storage(ofMember: id, inCluster: observation.clusterID, startTime: startTime)
      }
      if let flags = await commandLine.map(MemberFlags.init), flags.areInEffect { process.flags = flags }
      return (id, process)
    }
    return Dictionary(uniqueKeysWithValues: entries.compactMap(\.self))
  }

  /// A hung disk can block a system call forever, so this uses a thread that can be left behind.
  private static func storage(ofMember id: UInt64, inCluster clusterID: UInt64, startTime: Double) async
    -> MemberStorage?
  {
    let results = AsyncStream<MemberStorage> { continuation in
      startThread {
        if let storage = MemberStorage(memberID: id, clusterID: clusterID, startTime: startTime) {
          continuation.yield(storage)
        }
        continuation.finish()
      }
    }
    return await cancelling(at: .now + inspectionTimeout) { await results.first { _ in true } }
  }
}
