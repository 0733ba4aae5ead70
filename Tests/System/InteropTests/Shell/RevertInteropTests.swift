import EtcdServer
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct RevertInteropTests {
  @Test("log, diff and revert agree with random histories on etcd 3.5", .needsEtcd35)
  func randomOnEtcd() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<4 {
      let etcd = try await RealEtcd.start(.v35)
      let shell = CapturedSession(try EtcdNode.boot())
      try await shell.run("connect \(etcd.clientURL)")
      try await TimeTravelCheck.checkHistory(&random, shell)
    }
  }

  @Test(
    "A user with limited permissions can read older revisions, and a script's watches show all their events",
    arguments: [RealEtcd.Release.v34, .v35, .etch])
  func permitted(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release, .init(arguments: ["--bcrypt-cost", "4"]))
    try await etcd.enableAuthentication(rootPassword: "secret")
    try await etcd.addUser("joe", password: "secret", prefix: "/app/", rootPassword: "secret")
    let script = """
      put /app/a 1
      put /app/a 2
      at -1
      get /app/a
      at now
      watch /app/a &
      put /app/a 3
      """
    let output = try await Program.run(
      Program.etch, ["--endpoints", etcd.clientURL, "--user", "joe:secret"],
      input: Array(script.utf8))
    #expect(output.status == 0 && output.text.hasPrefix("OK\nOK\n/app/a\n1\n"), "\(output)")
    #expect(output.text.contains("PUT\n/app/a\n3\n"), "\(output)")
  }
}
