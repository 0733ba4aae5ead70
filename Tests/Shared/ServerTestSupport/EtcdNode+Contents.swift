import EtcdAPI
import TestSupport

@testable import EtcdServer

extension EtcdNode {
  func listedMembers() async throws -> [Member] {
    try await memberList(MemberListRequest()).members
  }

  func allKeys() async throws -> [String] {
    try await range(RangeRequest("\0", "\0")).kvs.map { String(decoding: $0.key, as: UTF8.self) }
  }
}
