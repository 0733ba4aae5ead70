import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct V2SessionInteropTests {
  @Test("set, get, a missing key and cluster-health work on etcd", .needsEtcd35)
  func remote() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let output = try await etcd.etch("--keep-going", input: V2Session.lines)
    #expect(
      output.text.contains(/^uno\none\nuno\ndos\ntwo\ndos\nmember [0-9a-f]+ is healthy: got healthy result from \S+\n/))
    #expect(output.text.hasSuffix("got healthy result from \(etcd.clientURL)\ncluster is healthy\n"))
    #expect(output.status == 4)
  }

  @Test("A missing key is an error with the text and status of etcdctl v2", .needsEtcd35)
  func missingKey() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let missing = try await etcd.etch("get", "two")
    #expect(missing.errorText == "Error:  100: Key not found (/two) [1]\n  cause:  key two not found\n")
    #expect(missing.stdout.isEmpty)
    #expect(missing.status == 4)

    let tolerated = try await etcd.etch("get", "two", "--missing-ok")
    #expect(tolerated.stdout.isEmpty && tolerated.stderr.isEmpty && tolerated.status == 0)
    let machine = try await etcd.etch("get", "two", "-w", "json")
    #expect(machine.text.hasPrefix("{\"header\":") && machine.status == 0)

    #expect(try await etcd.etch("mk", "two", "dos").text == "dos\n")
    let present = try await etcd.etch("mk", "two", "dos")
    #expect(present.errorText == "Error:  105: Key already exists (/two) [2]\n  cause:  two already exists\n")
    #expect(present.status == 4)
    #expect(try await etcd.etch("rm", "two").text == "PrevNode.Value: dos\n")
  }

  @Test("cluster-health exits with status 5 if the cluster is degraded or unhealthy", .needsEtcd35)
  func clusterHealth() async throws {
    let members = try await RealEtcd.startCluster(of: 3)
    func health() async throws -> Program.Output {
      try await members[0].etch("--command-timeout", "2s", "cluster-health")
    }
    let healthy = try await health()
    #expect(healthy.text.hasSuffix("cluster is healthy\n") && healthy.status == 0, "\(healthy)")
    members[2].stop()
    let degraded = try await health()
    #expect(degraded.text.contains("is unhealthy: got unhealthy result from \(members[2].clientURL)\n"))
    #expect(degraded.text.hasSuffix("cluster is degraded\n") && degraded.status == 5, "\(degraded)")
    members[1].stop()
    let unhealthy = try await health()
    #expect(unhealthy.text.hasSuffix("cluster is unhealthy\n") && unhealthy.status == 5, "\(unhealthy)")
  }
}
