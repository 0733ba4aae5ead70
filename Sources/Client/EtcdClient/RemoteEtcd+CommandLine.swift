import Essentials

extension RemoteEtcd {
  private struct DebugVariables: Decodable {
    struct RaftStatus: Decodable {
      var id: String
    }

    enum CodingKeys: String, CodingKey {
      case commandLine = "cmdline"
      case raftStatus = "raft.status"
    }

    var commandLine: [String]
    var raftStatus: RaftStatus
  }

  /// The command line that etcd publishes at `/debug/vars`; nil if that page is unavailable, or is another member's.
  package func commandLine(ofMember id: UInt64, at url: String, within timeout: Duration) async -> [String]? {
    guard let endpoint = try? Endpoint(url) else { return nil }
    let request = PageRequest(path: "/debug/vars", dialer: dialer, endpoint: endpoint, deadline: .now + timeout)
    guard let page = try? await request.fetch().text,
      let variables = try? JSONDecoder().decode(DebugVariables.self, from: Data(page.utf8)),
      UInt64(variables.raftStatus.id, radix: 16) == id
    else { return nil }
    return variables.commandLine
  }
}
