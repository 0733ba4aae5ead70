import EtcdAPI
import Foundation
import NIOCore
import TestSupport
import Testing

@testable import EtcdClient

@Suite struct DecodingTests {
  @Test("The response to a transaction is decoded as by SwiftProtobuf, also if it is damaged")
  func transaction() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let endpoint = try Endpoint("127.0.0.1:2379")
    let answers: [ResponseOp] = [
      .with { $0.responsePut.header.revision = 5 }, .with { $0.responsePut.header.revision = 6 },
      .with { $0.responseDeleteRange.deleted = 1 }, ResponseOp(),
    ]
    for round in 0..<600 {
      var bytes: [UInt8] = try TxnResponse.with {
        ($0.header.revision, $0.succeeded) = (5, .random(using: &random))
        $0.responses = (0..<round % 9).map { _ in answers.randomElement(using: &random)! }
      }.serializedBytes()
      if round % 2 == 1 { bytes[.random(in: bytes.indices, using: &random)] = .random(in: 0...0x90, using: &random) }
      let decoded = try? TxnResponse.decoded(from: ByteBuffer(bytes: bytes), of: endpoint)
      #expect(decoded == (try? TxnResponse(serializedBytes: bytes)), "\(bytes)")
    }
  }
}
