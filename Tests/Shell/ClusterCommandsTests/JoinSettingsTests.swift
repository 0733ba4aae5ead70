import EtcdAPI
import Testing

@testable import ClusterCommands
@testable import Diagnosis

@Suite("The settings for a member that joins")
struct JoinSettingsTests {
  private func settings(at host: String, like installation: Installation? = nil) -> JoinSettings {
    let old = Member.with {
      $0.id = 1
      $0.name = "a"
      $0.peerUrls = ["http://192.0.2.1:2380"]
      $0.clientUrls = ["http://192.0.2.1:2379"]
    }
    let new = Member.with {
      $0.id = 2
      $0.peerUrls = ["http://\(host):2380"]
    }
    let cluster = Observation(
      probes: [Probe(endpoint: "a", member: old, header: .with { $0.memberID = 1 })], members: [old, new])
    return JoinSettings(for: new, named: "b", in: cluster, like: installation)
  }

  @Test(
    "A member listens at its own IP address, and never at a wildcard that nobody chose",
    arguments: [("192.0.2.2", "192.0.2.2"), ("[2001:db8::2]", "[2001:db8::2]"), ("b.example", "IP-ADDRESS")])
  func addresses(host: String, listening: String) {
    #expect(
      settings(at: host).lines.suffix(3) == [
        "ETCD_LISTEN_PEER_URLS=http://\(listening):2380",
        "ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379,http://\(listening):2379",
        "ETCD_ADVERTISE_CLIENT_URLS=http://\(host):2379",
      ])
  }

  @Test("Flags continue the command, and leave out what the unit sets as a variable")
  func flags() {
    var installation = Installation(.systemd(unit: "etcd.service"))
    installation.settingsFile = .init("etcd.service", .flags)
    installation.settingsInOtherSyntax = ["name"]
    let settings = settings(at: "192.0.2.2", like: installation)
    #expect(settings.lines.count == 6 && settings.lines.allSatisfy { $0.hasSuffix(" \\") && !$0.contains("--name") })
    #expect(settings.remarks.contains { $0.contains("name is b") })
  }
}
