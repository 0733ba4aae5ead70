import EtcdAPI
import EtcdState
import Testing

@testable import EtcdServer

struct FirstEntryTests {
  @Test("The entry that adds an initial member has the bytes that etcd 3.7 writes")
  func bytes() {
    let member = Member.with {
      $0.id = 0x8e9e_05c5_2164_694d
      $0.name = "default"
      $0.peerUrls = ["http://localhost:2380"]
    }
    let numbers: [UInt8] = [
      0x10, 0, 0x18, 0xcd, 0xd2, 0x91, 0x8b, 0xd2, 0xb8, 0x81, 0xcf, 0x8e, 0x01, 0x22, 0x51,
    ]
    let context = #"{"id":10276657743932975437,"peerURLs":["http://localhost:2380"],"name":"default"}"#
    #expect(Array(RaftEntry(RaftConfChange(adding: member), index: 1, term: 1).data) == numbers + context.utf8)
  }
}
