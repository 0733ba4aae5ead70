import TestSupport
import Testing

@Suite("get --stream", .timeLimit(.minutes(2)))
struct StreamedRangeTests {
  @Test("prints what get prints, and names the reason where the server cannot stream", .needsEtcd35)
  func sameOutput() async throws {
    let etch = try await RealEtcd.start(.etch)
    let written = try await etch.etch(input: (1...500).map { "put /key/\($0) 'value \($0)'\n" }.joined())
    #expect(written.status == 0, "\(written)")
    for words in [["/key/", "--prefix"], ["/key/7"], ["/key/", "--prefix", "--limit", "20", "-w", "json"]] {
      let whole = try await etch.etch(["get"] + words)
      let streamed = try await etch.etch(["get", "--stream"] + words)
      #expect(streamed.text == whole.text && !whole.text.isEmpty, "\(words)")
    }
    let old = try await RealEtcd.start(.v35)
    _ = try await old.etch("put", "a", "1")
    #expect(try await old.etch("get", "--stream", "--prefix", "a").text == "a\n1\n", "a plain range is scanned")
    let refused = try await old.etch("get", "--stream", "a")
    #expect(
      refused.status == 1 && refused.errorText.contains("does not support /etcdserverpb.KV/RangeStream"), "\(refused)")
  }
}
