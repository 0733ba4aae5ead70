import Foundation
import Synchronization

/// A real etcd server, or etch in its place, on free ports of 127.0.0.1 and with its own temporary folder.
///
/// Its process ends with this object or with the test process.
public final class RealEtcd: Sendable {
  public struct Options: Sendable {
    /// Certificate for TLS on the client port; no TLS if nil.
    public var server: TestCertificates.Pair?
    /// Authority that must have signed the clients' certificates; none are required if nil.
    public var clientAuthority: TestCertificates.Pair?
    public var arguments: [String]

    public init(
      server: TestCertificates.Pair? = nil, clientAuthority: TestCertificates.Pair? = nil, arguments: [String] = []
    ) {
      self.server = server
      self.clientAuthority = clientAuthority
      self.arguments = arguments
    }
  }

  public let release: Release
  public let name: String
  public let clientPort: UInt16
  public let peerPort: UInt16
  public let options: Options
  /// `node-a=http://127.0.0.1:1,node-b=…`
  public let initialCluster: String
  private let folder = TemporaryFolder("etch-etcd")
  private let process = Mutex<RunningProcess?>(nil)
  private let addressSpaceKiB = Mutex<Int?>(nil)

  public var usesTLS: Bool { options.server != nil }
  /// `127.0.0.1:PORT`
  public var clientAddress: String { "127.0.0.1:\(clientPort)" }
  public var clientURL: String { "\(usesTLS ? "https" : "http")://\(clientAddress)" }
  public var peerURL: String { "http://127.0.0.1:\(peerPort)" }
  public var dataDirectory: String { folder.file("data") }
  public var log: String { RunningProcess.log(in: folder) }

  /// Starts a cluster with one member and waits until it serves clients.
  public static func start(_ release: Release = .v35, _ options: Options = Options()) async throws -> RealEtcd {
    let ports = (client: FreePort.pick(), peer: FreePort.pick())
    let etcd = RealEtcd(release, "node-a", ports, options, "node-a=http://127.0.0.1:\(ports.peer)")
    try await etcd.restart()
    return etcd
  }

  /// Starts a cluster with members node-a, node-b and so on, and waits until all serve clients.
  ///
  /// - Parameter prepare: called for each member before any is started, to set up its folder.
  public static func startCluster(
    of size: Int, _ release: Release = .v35, _ options: Options = Options(),
    preparing prepare: (RealEtcd) async throws -> Void = { _ in }
  ) async throws -> [RealEtcd] {
    try await startCluster(of: Array(repeating: release, count: size), options, preparing: prepare)
  }

  /// The same with a release for each member.
  public static func startCluster(
    of releases: [Release], _ options: Options = Options(),
    preparing prepare: (RealEtcd) async throws -> Void = { _ in }
  ) async throws -> [RealEtcd] {
    let ports = releases.map { _ in (client: FreePort.pick(), peer: FreePort.pick()) }
    let names = releases.indices.map { "node-\(Character(UnicodeScalar(UInt8(ascii: "a") + UInt8($0))))" }
    let initialCluster = zip(names, ports).map { "\($0)=http://127.0.0.1:\($1.peer)" }.joined(separator: ",")
    let members = releases.indices.map { RealEtcd(releases[$0], names[$0], ports[$0], options, initialCluster) }
    for member in members { try await prepare(member) }
    for member in members { try member.spawn() }
    for member in members { try await member.waitUntilServing() }
    return members
  }

  /// Creates a member of a cluster whose other members are played by the test. It isn't started, and serves clients
  /// only once it has a quorum, so start it with ``spawn()``.
  public static func member(
    _ release: Release, beside others: [(name: String, peerURL: String)], _ options: Options = Options()
  ) -> RealEtcd {
    let ports = (client: FreePort.pick(), peer: FreePort.pick())
    let all = [("node-a", "http://127.0.0.1:\(ports.peer)")] + others
    return RealEtcd(release, "node-a", ports, options, all.map { "\($0)=\($1)" }.joined(separator: ","))
  }

  private init(
    _ release: Release, _ name: String, _ ports: (client: UInt16, peer: UInt16), _ options: Options,
    _ initialCluster: String
  ) {
    self.release = release
    self.name = name
    self.clientPort = ports.client
    self.peerPort = ports.peer
    self.options = options
    self.initialCluster = initialCluster
  }

  deinit { end(with: SIGKILL) }

  /// Ends the server with SIGTERM and waits for it to exit. ``restart()`` starts it again.
  public func stop() { end(with: SIGTERM) }

  /// Ends the server with SIGKILL and waits for it to exit.
  public func kill() { end(with: SIGKILL) }

  /// Suspends the server's process: connections stay open, but it doesn't respond.
  public func freeze() { process.withLock { $0?.freeze() } }

  public func thaw() { process.withLock { $0?.signal(SIGCONT) } }

  /// Starts the server again on the same ports and folder, ending it first if necessary, and waits until it serves
  /// clients.
  public func restart() async throws {
    end(with: SIGTERM)
    try spawn()
    try await waitUntilServing()
  }

  /// Like ``restart()``, but without waiting. A member without a quorum never serves clients.
  public func spawn() throws {
    let program = RealEtcd.program("etcd", release)
    try Peers.need(program != nil, orElse: release.missing)
    let limiter = addressSpaceKiB.withLock { $0 }.map { ["/bin/sh", "-c", #"ulimit -v \#($0); exec "$0" "$@""#] }
    let command = (limiter ?? []) + [program!] + arguments
    let running = try RunningProcess(command[0], Array(command.dropFirst()), folder: folder)
    process.withLock { $0 = running }
  }

  /// Sets `ulimit -v` from the next start on.
  public func limitMemory(toMiB size: Int) { addressSpaceKiB.withLock { $0 = size << 10 } }

  /// Waits until the server serves clients and knows the cluster version.
  public func waitUntilServing() async throws {
    guard let running = process.withLock({ $0 }) else { throw Program.Failure("\(name) is not running") }
    try await running.waitUntilServing()
  }

  private func end(with signal: Int32) {
    process.withLock { running in
      running?.end(with: signal)
      running = nil
    }
  }

  private var arguments: [String] {
    // Tests wait for several elections, and a sole member for one at each start. etch notices a dead leader without the
    // timeout, so it can have one that outlasts the stalls of a busy machine.
    let heartbeat = initialCluster.contains(",") ? (release == .etch ? 100 : 50) : 10
    var arguments = [
      "--name", name, "--data-dir", dataDirectory, "--listen-client-urls", clientURL, "--advertise-client-urls",
      clientURL, "--listen-peer-urls", peerURL, "--initial-advertise-peer-urls", peerURL, "--initial-cluster",
      initialCluster, "--heartbeat-interval", "\(heartbeat)", "--election-timeout", "\(heartbeat * 10)",
    ]
    if let server = options.server { arguments += ["--cert-file", server.certificate, "--key-file", server.key] }
    if let authority = options.clientAuthority {
      arguments += ["--client-cert-auth", "--trusted-ca-file", authority.certificate]
    }
    return arguments + options.arguments
  }
}
