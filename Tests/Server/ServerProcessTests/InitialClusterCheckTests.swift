import EtcdAPI
import Testing

@testable import ServerProcess

@Suite("The --initial-cluster of a joining member")
struct InitialClusterCheckTests {
  /// Each letter stands for the peer URL of a member.
  private func check(_ listed: String, against cluster: String) throws {
    let members = cluster.map { letter in Member.with { $0.peerUrls = [String(letter)] } }
    try InitialClusterCheck(listed: listed.map { [String($0)] }, members: members).run()
  }

  @Test("It may lack a member that was added while this one was starting")
  func laterMember() {
    #expect(throws: Never.self) { try check("abcd", against: "abcde") }
  }

  @Test("It must have most members, and no others", arguments: ["ad", "abx", "abcdx"])
  func otherCluster(listed: String) {
    #expect(throws: EtcdError.self) { try check(listed, against: "abcd") }
  }
}
