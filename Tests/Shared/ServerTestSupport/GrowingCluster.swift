import Foundation
import TestSupport

/// Up to five members: node-a, node-b and so on, each with its own process and folder.
final class GrowingCluster {
  static let letters = ["a", "b", "c", "d", "e"]

  private let folder = TemporaryFolder("etch-cluster")
  private var processes: [String: ServedProcess] = [:]
  /// The variables with which each member was first started.
  private var variables: [String: [String: String]] = [:]
  private let clientPorts = letters.map { _ in FreePort.pick() }
  private let peerPorts = letters.map { _ in FreePort.pick() }

  func clientURL(_ letter: String) -> String { url(of: letter, ports: clientPorts) }
  func peerURL(_ letter: String) -> String { url(of: letter, ports: peerPorts) }

  private func url(of letter: String, ports: [UInt16]) -> String {
    let number = Self.letters.firstIndex(of: letter)!
    return "http://\(loopbackAddress(ofMember: number)):\(ports[number])"
  }

  var running: [String] { processes.keys.sorted() }
  var endpoints: String { running.map { clientURL($0) }.joined(separator: ",") }

  /// Starts a member. A joining one gets the variables that `member add` printed.
  func start(_ letter: String, _ printed: [String: String]? = nil) async throws {
    if let printed { variables[letter] = printed }
    let (client, peer) = (clientURL(letter), peerURL(letter))
    let name = variables[letter]?["ETCD_NAME"] == nil ? ["--name", "node-\(letter)"] : []
    processes[letter] = try await ServedProcess.start(
      name + [
        "--data-dir", folder.file(letter), "--listen-client-urls", client, "--advertise-client-urls", client,
        "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
      ], environment: variables[letter] ?? [:])
  }

  func kill(_ letter: String) async {
    _ = await processes.removeValue(forKey: letter)?.end(by: SIGKILL)
  }

  /// Reads the `ETCD_…="…"` lines of an output.
  static func variables(in text: String) -> [String: String] {
    Dictionary(uniqueKeysWithValues: text.matches(of: #/(ETCD_\w+)="(.*)"/#).map { (String($0.1), String($0.2)) })
  }
}
