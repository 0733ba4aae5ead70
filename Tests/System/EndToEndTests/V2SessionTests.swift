import TestSupport
import Testing

/// Runs a session with commands of etcdctl v2 on an embedded node and on etcd.
@Suite(.timeLimit(.minutes(5))) struct V2SessionTests {
  @Test("set, get, a missing key and cluster-health work on the embedded node")
  func embedded() async throws {
    let output = try await etch("--keep-going", input: V2Session.lines)
    #expect(
      output.text.contains(/^uno\none\nuno\ndos\ntwo\ndos\nmember [0-9a-f]+ is healthy: got healthy result from \S+\n/))
    #expect(output.text.hasSuffix("cluster is healthy\n"))
    #expect(
      output.errorText.hasSuffix("--nodes 1\nstdin:3:5: 100: Key not found (/two) [2]\n  cause:  key two not found\n"))
    #expect(output.status == 4)
  }
}
