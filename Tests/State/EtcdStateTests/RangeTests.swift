import EtcdAPI
import EtcdState
import TestSupport
import Testing

@Suite struct RangeTests {
  /// key      a    b    c    d
  /// create   2    3    4    5
  /// mod      8    3    7    5
  /// version  3    1    2    1
  private func sampleState() throws -> ClusterState {
    var state = ClusterState()
    for (key, value) in [("a", "9"), ("b", "2"), ("c", "3"), ("d", "1"), ("a", "8"), ("c", "2"), ("a", "4")] {
      try state.put(key, value)
    }
    return state
  }

  @Test(
    "Results are sorted by any target, equal ones by key",
    arguments: [
      (.key, .none, "abcd"), (.key, .descend, "dcba"), (.version, .none, "bdca"), (.version, .descend, "acbd"),
      (.create, .ascend, "abcd"), (.create, .descend, "dcba"), (.mod, .none, "bdca"), (.mod, .descend, "acdb"),
      (.value, .ascend, "dbca"), (.value, .descend, "abcd"),
    ] as [(RangeRequest.SortTarget, RangeRequest.SortOrder, String)])
  func sorting(target: RangeRequest.SortTarget, order: RangeRequest.SortOrder, keys: String) throws {
    var request = RangeRequest("\0", "\0")
    request.sortTarget = target
    request.sortOrder = order
    let response = try sampleState().range(request)
    #expect(response.texts.map { String($0.prefix(1)) }.joined() == keys)
  }

  @Test(
    "Keys that are encoded straight from the store have the bytes of their response", arguments: [0, 2], [false, true])
  func encoding(limit: Int64, keysOnly: Bool) throws {
    var state = try sampleState()
    _ = state.apply(.leaseGrant(.with { ($0.id, $0.ttl) = (-7, 60) }), by: .root)
    _ = state.apply(.put(.with { ($0.key, $0.lease) = ("0".data, -7) }), by: .root)
    for size in [127, 128, 20_000] { try state.put("e\(size)", String(repeating: "v", count: size)) }
    for var request in [RangeRequest("\0", "\0"), RangeRequest("missing")] {
      (request.limit, request.keysOnly) = (limit, keysOnly)
      let found = try state.find(request, by: .root)
      #expect(found.encodedResponse == (try found.response.serializedBytes()))
    }
  }

  @Test("Filters don't change the count; the limit applies after them and sets `more`")
  func filters() throws {
    let state = try sampleState()
    var request = RangeRequest("\0", "\0")
    request.minModRevision = 5
    request.limit = 2
    let response = try state.range(request)
    #expect(response.texts == ["a=4", "c=2"])
    #expect(response.count == 4)
    #expect(response.more)

    request.maxModRevision = 7
    #expect(try state.range(request).texts == ["c=2", "d=1"])
    #expect(try state.range(request).more == false)
    request.maxCreateRevision = 4
    #expect(try state.range(request).texts == ["c=2"])
    request.minCreateRevision = 5
    #expect(try state.range(request).texts == [])
  }

  @Test("keysOnly returns no values, and countOnly returns no pairs")
  func parts() throws {
    let state = try sampleState()
    var request = RangeRequest("a", "c")
    request.keysOnly = true
    #expect(try state.range(request).texts == ["a=", "b="])
    request.countOnly = true
    #expect(try state.range(request).texts == [])
    #expect(try state.range(request).count == 2)
  }

  @Test("The error for a compacted or future revision names the nearest available one")
  func revisions() throws {
    var state = try sampleState()
    var compaction = CompactionRequest()
    compaction.revision = 4
    try state.perform(.compaction(compaction))
    var request = RangeRequest("a")
    request.revision = 3
    #expect {
      try state.range(request)
    } throws: {
      let error = $0 as! EtcdError
      return error.message == EtcdError.compacted.message && error.cause!.contains("revision 4")
    }
    request.revision = 9
    #expect {
      try state.range(request)
    } throws: {
      let error = $0 as! EtcdError
      return error.message == EtcdError.futureRevision.message && error.cause!.contains("current revision is 8")
    }
  }
}
