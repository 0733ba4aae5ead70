import TestSupport
import Testing

/// Runs etch across a network. The cases are in `Deployments`.
@Suite(
  .timeLimit(.minutes(20)), .needsEtcd35, .needsOpenSSL, .needsProgram("python3"), .needsProgram("curl"),
  .needsProgram("tc", package: "iproute2"), .needsUserNamespaces)
struct DeploymentTests {
  @Test("HTTP responses arrive whole, and the five-node tutorial works over IPv4 and IPv6")
  func quickCases() async throws {
    try await runDeployments(["--tier", "merge", "--jobs", "2"])
  }
}

/// These cases depend on timeouts and TTLs, so `.ci/run network` runs nothing beside them. This suite also runs
/// the controls of all cases, with etcd or etcdctl in place of etch.
@Suite(
  .timeLimit(.minutes(20)), .releaseTier, .needsEtcd35, .needsProgram("python3"), .needsProgram("nginx"),
  .needsProgram("strace"),
  .needsProgram("tc", package: "iproute2"), .needsProgram("nft", package: "nftables"),
  .needsProgram("sysctl", package: "procps"), .needsOpenSSL, .needsProgram("curl"), .needsUserNamespaces)
struct LongDeploymentTests {
  @Test("etch copes with slow links, lookups that hang, firewalls, proxies, expiring tokens and restarts")
  func longCases() async throws {
    try await runDeployments(["--tier", "release"])
  }
}

private func runDeployments(_ arguments: [String]) async throws {
  // The cases rely on how this release shuts down and renews tokens.
  try Peers.need(RealEtcd.newest == .newest, orElse: RealEtcd.Release.newest.missing)
  let path = Repository.file("Tests/System/InteropTests/Deployments/run.py")
  let programs = ["--etch", Program.etch, "--etcd-dir", try #require(RealEtcd.folder(of: .newest))]
  let output = try await Program.run("python3", ["-B", path] + programs + arguments, timeout: .seconds(1100))
  #expect(output.status == 0, "\(output)")
}
