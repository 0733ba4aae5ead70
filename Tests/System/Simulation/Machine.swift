import DiskIO
import EtcdAPI
import EtcdServer
import DiskSimulation

/// A machine of the cluster. Its disk outlives the node's process.
///
///     off --start--> runs --kill--> off          everything written is kept
///                      `---losePower--> off      unsynced writes are lost or kept at random
final class Machine: @unchecked Sendable {
  struct Process {
    /// For example `node-1/3`: the third process on node-1.
    let name: String
    let runtime: SimulatedRuntime
    let disk: FailingDisk
    var node: EtcdNode?
    var links: SimulatedLinks?
    /// Whether its client port is open.
    var servesClients = false
  }

  let number: Int
  let disk: SimulatedDisk
  private(set) var process: Process?
  /// The node's ID, known after the first start.
  private(set) var member: UInt64?
  /// Why the last process ended by itself or failed to start.
  private(set) var failure: EtcdError?

  /// The release that its next process claims to be.
  private var release = EtcdRelease.version
  private var startCount = 0
  /// Ended nodes, which still hold references to waiting requests. A node may end during one of its own calls, so they
  /// are released later.
  private var ended: [EtcdNode] = []
  private var isDiskSuspect = false
  private let configuration: NodeConfiguration
  private let world: World
  private let network: SimulatedNetwork

  init(_ number: Int, _ configuration: NodeConfiguration, on network: SimulatedNetwork, in world: World) {
    self.number = number
    self.configuration = configuration
    self.network = network
    self.world = world
    disk = SimulatedDisk(seed: world.nextSeed())
  }

  /// The data folder on each machine's disk.
  static let folder = "/data"

  static func name(_ number: Int) -> String { "node-\(number)" }
  static func peerURL(_ number: Int) -> String { "http://\(name(number)):2380" }

  var name: String { Self.name(number) }
  var node: EtcdNode? { process?.node }
  var servesClients: Bool { process?.servesClients ?? false }

  func start() {
    guard process == nil else { return }
    releaseEnded()
    let runtime = SimulatedRuntime(world)
    let disk = FailingDisk(disk, of: runtime, in: world) { [weak self] in self?.losePower() }
    startCount += 1
    process = Process(name: "\(name)/\(startCount)", runtime: runtime, disk: disk)
    failure = nil
    var environment = NodeEnvironment(
      runtime: runtime, disk: disk,
      connect: { [network, number, weak self] node, identity in
        let links = network.attach(node, id: identity.nodeID, machine: number, runtime: runtime)
        self?.member = identity.nodeID
        self?.process?.links = links
        if let self { links.release = release }
        return links
      }, seed: world.nextSeed())
    environment.ended = { [weak self] error in
      runtime.perform { [weak self] in self?.end(because: error) }
    }
    do throws(EtcdError) {
      var configuration = configuration
      // As for a server process, the configuration says only of a new member how its cluster begins.
      if try FolderStorage.isInitialized(Self.folder, on: disk) { configuration.bootstrap = .alone }
      let node = try EtcdNode.boot(configuration, in: environment)
      if runtime.isEnded { return }
      process?.node = node
      world.log("\(name) starts")
      node.whenOpenToClients { [weak self] in
        if !runtime.isEnded { self?.process?.servesClients = true }
      }
    } catch {
      if !runtime.isEnded { end(because: error) }
    }
  }

  private static let latency = Duration.microseconds(50) ... .milliseconds(1)

  /// Sends a client's call to the node and returns the response; nil after a timeout.
  func call<Response: Sendable>(
    timeout: Duration, _ body: @escaping @Sendable (EtcdNode, @escaping EtcdNode.Completion<Response>) -> Void,
    then: @escaping @Sendable (Result<Response, EtcdError>?) -> Void
  ) {
    let end = Once(then)
    world.after(timeout) { end.end(nil) }
    guard let process, process.servesClients, let node = process.node else { return }
    process.runtime.perform(after: world.duration(in: Self.latency)) { [self] in
      body(node) { [self] result in
        // Nothing leaves a process that is ending.
        if process.runtime.isEnded { return }
        if case .failure(let error) = result { followRemedy(error) }
        world.at(process.runtime.freeAt + world.duration(in: Self.latency)) { end.end(result) }
      }
    }
  }

  /// Ends the process. The other members notice that their connections break.
  func kill() {
    guard let process else { return }
    world.log("\(name) is killed")
    disk.killProcess()
    stop(process, isNoticed: true)
  }

  /// Follows the remedy of an error as an administrator would.
  private func followRemedy(_ error: EtcdError) {
    if error.remedy?.hasSuffix("start the node again") == true { kill() }
  }

  func failDisk(_ operation: DiskError.Operation, after count: Int, _ reason: DiskError.Reason) {
    isDiskSuspect = true
    disk.fail(operation, after: count, reason)
  }

  /// Leaves little or no room on the disk for a while.
  func fillDisk(for time: Duration) {
    world.log("\(name)'s disk is full")
    isDiskSuspect = true
    disk.capacity = world.chance(0.5) ? 0 : disk.used + world.number(in: 0..<50_000)
    world.after(time) { [disk] in disk.capacity = .max }
  }

  func begin(as release: String) { self.release = release }

  /// Restarts it with the latest release.
  func upgrade() {
    if release == EtcdRelease.version { return }
    release = EtcdRelease.version
    kill()
  }

  /// Repairs the disk. The node is restarted if a disk call may have failed, because it then refuses writes.
  func repairDisk() {
    disk.heal()
    disk.capacity = .max
    process?.disk.repair()
    if isDiskSuspect { kill() }
    isDiskSuspect = false
  }

  func losePower() {
    guard let process else { return }
    world.log("\(name) loses power")
    disk.crash()
    stop(process, isNoticed: false)
  }

  private func end(because error: EtcdError) {
    guard let process else { return }
    world.log("\(name) ends: \(error)")
    failure = error
    disk.killProcess()
    stop(process, isNoticed: true)
  }

  /// Releases the nodes of earlier processes. Must not be called from one of them.
  func releaseEnded() {
    for node in ended { node.abandon() }
    ended = []
  }

  private func stop(_ process: Process, isNoticed: Bool) {
    if let node = process.node { ended.append(node) }
    process.runtime.end()
    if let links = process.links { network.detach(links, isNoticed: isNoticed) }
    self.process = nil
  }
}
