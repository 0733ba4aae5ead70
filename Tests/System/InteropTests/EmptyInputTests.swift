import TestSupport
import Testing

@Suite("Empty standard input", .timeLimit(.minutes(2)))
struct EmptyInputTests {
  @Test("An empty standard input doesn't change a value, like in etcdctl", .needsEtcd35)
  func put() async throws {
    let etcd = try await RealEtcd.start(.v35)
    _ = try await etcd.etcdctl(["put", "/a", "kept"])
    let theirs = try await etcd.etcdctl(["put", "/a"])
    let ours = try await Program.run(Program.etch, ["--endpoints", etcd.clientURL, "put", "/a"])
    #expect(ours.status == 128 && ours.status == theirs.status)
    #expect(ours.errorText.hasPrefix(theirs.errorText), "\(ours)")
    #expect(try await etcd.etcdctl(["get", "/a", "--print-value-only"]).text == "kept\n")
  }
}
