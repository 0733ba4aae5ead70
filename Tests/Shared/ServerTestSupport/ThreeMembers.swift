import Foundation
import TestSupport

/// A cluster of node-a, node-b and node-c, for tests in which the members differ in their URLs or certificates.
final class ThreeMembers: Sendable {
  struct Member {
    let name: String
    let port = FreePort.pick()
    let peerPort = FreePort.pick()
    var scheme = "http"
    var peerScheme = "http"
    /// Nil to advertise ``url``.
    var advertised: String?
    var flags: [String] = []

    var url: String { "\(scheme)://127.0.0.1:\(port)" }
    var peerURL: String { "\(peerScheme)://127.0.0.1:\(peerPort)" }

    fileprivate func start(
      _ release: RealEtcd.Release, among members: [Member], in folder: TemporaryFolder
    ) async throws -> ServedProcess {
      let common = [
        "--name", name, "--data-dir", folder.file(name), "--listen-client-urls", url,
        "--advertise-client-urls", advertised ?? url, "--listen-peer-urls", peerURL,
        "--initial-advertise-peer-urls", peerURL, "--bcrypt-cost", "4",
        "--initial-cluster", members.map { "\($0.name)=\($0.peerURL)" }.joined(separator: ","),
      ]
      return try await ServedProcess.start(common + flags, program: RealEtcd.program("etcd", release)!, isServe: false)
    }
  }

  /// The flags to log in with, after ``enableAuthentication(_:)``.
  static let root = ["--user", "root:secret"]

  let members: [Member]
  let processes: [ServedProcess]
  private let release: RealEtcd.Release
  private let folder: TemporaryFolder

  init(_ release: RealEtcd.Release = .etch, configure: (inout [Member]) -> Void = { _ in }) async throws {
    try Peers.need(RealEtcd.folder(of: release) != nil, orElse: release.missing)
    var drafts = ["node-a", "node-b", "node-c"].map { Member(name: $0) }
    configure(&drafts)
    let members = drafts
    let folder = TemporaryFolder()
    processes = try await concurrently(members) { try await $0.start(release, among: members, in: folder) }
    self.release = release
    self.members = members
    self.folder = folder
  }

  /// Starts a member that has been added.
  func join(_ member: Member) async throws -> ServedProcess {
    var member = member
    member.flags += ["--initial-cluster-state", "existing"]
    return try await member.start(release, among: members + [member], in: folder)
  }

  /// Runs the shell with node-a as its only endpoint.
  func etch(_ arguments: [String]) async throws -> Program.Output {
    try await TestSupport.etch(["--endpoints", members[0].url] + arguments)
  }

  /// Runs the shell until it prints this text, because members take a moment to connect, and to miss each other.
  @discardableResult
  func etch(_ arguments: [String], at endpoint: String? = nil, until text: String) async throws -> Program.Output {
    var last: Program.Output?
    do {
      try await eventually {
        last = try await TestSupport.etch(
          ["--endpoints", endpoint ?? members[0].url] + arguments, environment: .defaultTimeouts)
        return last!.text.contains(text)
      }
    } catch {
      throw Program.Failure("\(arguments) never printed '\(text)': \(last?.description ?? "\(error)")")
    }
    return last!
  }

  func enableAuthentication(_ flags: [String] = []) async throws {
    let output = try await etch(flags + ["-c", "user add root:secret", "-c", "auth enable"])
    guard output.status == 0 else { throw Program.Failure("cannot enable authentication: \(output)") }
  }
}
