import DiskIO
import EtcdAPI
import EtcdServer

/// A node that behaves like a separate process: it can be paused and killed at any time.
final class NodeProcess: Sendable {
  let node: EtcdNode
  /// Calls that wait for this node's answer.
  let calls: PendingCalls
  /// Watches that wait for events at this node.
  let watches: PendingCalls
  private let name: String
  private let runtime: ProcessRuntime  // The node's own threads and timers, which pause and end with it.
  private let hostRuntime: any NodeRuntime  // The cluster's threads and timers, which keep running.
  private let disk: ProcessDisk
  private let isInMemory: Bool
  private let network: LabNetwork
  private let ports: ClusterPorts?

  /// Starts a node, and opens its ports.
  init(
    _ configuration: NodeConfiguration, on disk: any Disk, _ network: LabNetwork, _ hostRuntime: any NodeRuntime,
    openPorts: @Sendable (EtcdNode, [String]) async throws(EtcdError) -> ClusterPorts,
    ended: @escaping @Sendable (EtcdError) -> Void
  ) async throws(EtcdError) {
    let name = configuration.name
    self.name = name
    self.network = network
    self.hostRuntime = hostRuntime
    isInMemory = disk is MemoryDisk
    runtime = ProcessRuntime(SystemRuntime())
    self.disk = ProcessDisk(disk) { [runtime] in
      guard let delay = network.faults.syncDelays[name] else { return nil }
      // Don't delay a commit that is already running on a caller's thread, where it could not be interrupted.
      return runtime.commitMustYield ? nil : delay
    }
    calls = PendingCalls(runtime: hostRuntime)
    watches = PendingCalls(runtime: hostRuntime)
    var environment = NodeEnvironment(runtime: runtime, disk: self.disk) { node, identity in
      network.attach(node, id: identity.nodeID, name: name)
    }
    environment.ended = { [runtime] error in
      // Ignore a killed node's error: killing closes its files, so a write fails although the disk is fine.
      if !runtime.isEnded { ended(error) }
    }
    do throws(EtcdError) {
      node = try EtcdNode.boot(configuration, in: environment)
      ports = configuration.clientURLs.isEmpty ? nil : try await openPorts(node, configuration.clientURLs)
    } catch {
      Self.end(runtime, self.disk, network, name)
      throw error
    }
  }

  /// The URLs for clients in other processes.
  var urls: [String] { ports?.urls ?? [] }

  /// Passes a request to the node. For speed, a sole in-memory member without a disk delay commits on this thread.
  func submit(asSoleMember isSoleMember: Bool, _ request: (EtcdNode) -> Void) {
    guard isSoleMember, isInMemory, network.faults.syncDelays[name] == nil else { return request(node) }
    runtime.committingOnCallersThread { request(node) }
  }

  func pause() {
    ports?.setReading(false)
    runtime.pause()
    network.pause(node.memberID)
    watches.interrupt(.gone("\(name) is paused"))
  }

  func resume() {
    runtime.resume()
    network.resume(node.memberID)
    ports?.setReading(true)
  }

  /// Stops the node gracefully.
  func stop(othersKeepRunning: Bool = true) async {
    await ports?.close(.seconds(1))
    if othersKeepRunning { await node.close() } else { await node.closeWithCluster() }
    end(.gone("\(name) was stopped"))
  }

  /// Kills the node.
  /// - Parameter error: the error for pending calls. By default, they are told that the node was killed.
  func kill(because error: EtcdError? = nil) {
    end(error ?? .gone("\(name) was killed"))
    if let ports { Task { await ports.close(.zero) } }
  }

  private func end(_ error: EtcdError) {
    Self.end(runtime, disk, network, name)
    calls.end(error)
    watches.end(error)
    // Release the node asynchronously, because it may be busy with a long operation.
    hostRuntime.run(on: .reads) { [node] in node.abandon() }
  }

  private static func end(_ runtime: ProcessRuntime, _ disk: ProcessDisk, _ network: LabNetwork, _ name: String) {
    runtime.end()
    disk.end()
    network.detach(named: name)
  }
}

/// The ports at which clients in other processes reach a node.
public struct ClusterPorts: Sendable {
  /// The URLs, with the ports that the system has chosen.
  public var urls: [String]
  /// Stops reading from clients while the node is paused, or resumes it.
  public var setReading: @Sendable (Bool) -> Void
  /// Closes the ports, after a grace period in which running calls can finish.
  public var close: @Sendable (Duration) async -> Void

  public init(
    urls: [String], setReading: @escaping @Sendable (Bool) -> Void, close: @escaping @Sendable (Duration) async -> Void
  ) {
    self.urls = urls
    self.setReading = setReading
    self.close = close
  }
}

extension EtcdError {
  /// The error for calls to a node that has stopped. It is unknown whether they had an effect.
  static func gone(_ cause: String) -> EtcdError {
    EtcdError(.unavailable, "etcdserver: server stopped", cause: cause)
  }
}
