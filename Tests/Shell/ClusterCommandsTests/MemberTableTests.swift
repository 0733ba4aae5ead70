import EtcdAPI
import Keyspace
import ShellOutput
import ShellTerminal
import Testing

@testable import ClusterCommands
@testable import Diagnosis

@Suite("The tables of a remote cluster's members") struct MemberTableTests {
  private static let members = (34...38).reversed().map { number in
    var member = Member()
    member.id = 0x1000_0000_0000_0000 + UInt64(number)
    member.name = "ip-10-0-12-\(number).ec2.internal"
    member.peerUrls = ["https://10.0.12.\(number):2380"]
    member.clientUrls = ["https://10.0.12.\(number):2379"]
    return member
  }

  /// The first member leads. The last one is down, and its endpoint was given without a port.
  private static var observation: Observation {
    let responding = members.dropLast().map { member in
      var status = StatusResponse()
      status.header.clusterID = 1
      status.header.memberID = member.id
      status.leader = members[0].id
      return Probe(endpoint: member.clientUrls[0], header: status.header, status: status, members: members)
    }
    return Observation(given: responding + [Probe(endpoint: "10.0.12.34", failure: .timeout)])
  }

  private func lines(of members: [Member], width: Int) -> [String] {
    let table = FittedTable(Self.observation.table(of: members), style: TerminalStyle(color: false, width: width))
    return table.lines.map { $0.map(\.text).joined() }
  }

  @Test("member list shows the status that each member reported")
  func memberList() {
    #expect(
      lines(of: Self.members, width: 80) == [
        "ID                NAME                        STATUS     CLIENT ADDRS",
        "1000000000000022  ip-10-0-12-34.ec2.internal  no answer  https://10.0.12.34:2379",
        "1000000000000023  ip-10-0-12-35.ec2.internal  follower   https://10.0.12.35:2379",
        "1000000000000024  ip-10-0-12-36.ec2.internal  follower   https://10.0.12.36:2379",
        "1000000000000025  ip-10-0-12-37.ec2.internal  follower   https://10.0.12.37:2379",
        "1000000000000026  ip-10-0-12-38.ec2.internal  leader     https://10.0.12.38:2379",
        "not shown: PEER ADDRS; add -w yaml to see everything",
      ])
  }

  @Test("A wide terminal has all columns, and a member that wasn't checked is not reached")
  func exactTable() {
    var learner = Member()
    learner.id = 1
    learner.isLearner = true
    learner.peerUrls = ["http://127.0.0.2:9"]
    var unchecked = Member()
    unchecked.id = 2
    unchecked.name = "other"
    #expect(
      lines(of: [learner, unchecked, Self.members[0]], width: 120) == [
        "ID                NAME                        STATUS             PEER ADDRS               CLIENT ADDRS",
        "1000000000000026  ip-10-0-12-38.ec2.internal  leader             https://10.0.12.38:2380  https://10.0.12.38:2379",
        "2                 other                       not reached",
        "1                                             unstarted learner  http://127.0.0.2:9",
      ])
  }

  @Test("An endpoint without a port has the default port")
  func defaultPort() {
    #expect(Self.observation.probes.last?.member == Self.members.last)
    #expect(!Self.members[4].hasAddress("10.0.12.34:2380"))
    for endpoint in ["::1", "[::1]", "http://[::1]/", "[::1]:2379"] {
      #expect(ClusterIdentity.address(endpoint) == "[::1]:2379")
    }
  }

  @Test("top has a row for each member", arguments: [80, 120])
  func top(width: Int) {
    var view = LoadView(place: "prod", interval: "2s", Self.observation)
    _ = view.handle(.size(columns: width, rows: 24))
    _ = view.handle(.answer(.success(Self.observation)))
    let lines = view.lines.map(\.text)
    #expect(lines[2].contains("SIZE") && lines[3].contains("no answer"), "\(lines)")
    for (line, number) in zip(lines[3...], 34...38) {
      #expect(line.hasPrefix("ip-10-0-12-\(number)" + (width == 80 ? "…" : ".ec2.internal ")))
    }
  }
}
