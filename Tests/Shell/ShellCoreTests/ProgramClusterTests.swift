import TestSupport
import Testing

@Suite("A program reaches the cluster that was meant", .timeLimit(.minutes(5)))
struct ProgramClusterTests {
  /// Runs a line on an embedded node, with an `etcdctl` that only says that it has run.
  private func run(_ line: String, environment: TestEnvironment.Changes = [:]) async throws -> Program.Output {
    let folder = TemporaryFolder()
    try folder.write(line + "\n", to: "script")
    try folder.write("#!/bin/sh\ntouch ran\n", to: "etcdctl")
    return try await folder.bash(
      """
      chmod +x etcdctl; PATH=$PWD:$PATH etch --nodes 1 -c 'put a 1' -f script 2>&1; status=$?; ls ran 2>&-; exit $status
      """, environment: environment)
  }

  @Test(arguments: [
    "keys | xargs -n1 etcdctl del", "!etcdctl del a", "lock /l -- etcdctl del a", "!sh -c 'true; etcdctl del a'",
    #"!echo "$(etcdctl del a)""#, "lock /l -- sh -ec $'true\\netcdctl del a'", "!timeout 5 ./etcdctl del --prefix a",
    "!etcdctl --endpoints x get a; etcdctl del a", "!find . -name script -exec etcdctl del {} +",
    "!etcdctl put a -- --endpoints", "!etcdctl --debug snapshot save f",
  ])
  func refused(line: String) async throws {
    let output = try await run(line)
    #expect(output.status == 128 && !output.text.hasSuffix("ran\n"), "\(output)")
    #expect(output.text.contains("`etcdctl --endpoints "), "\(output)")
  }

  @Test(arguments: [
    "!etcdctl --endpoints=x del a", "keys | xargs env ETCDCTL_ENDPOINTS=x etcdctl del", "!etcdctl version",
    "!etcdctl snapshot status f", "!F=--endpoints=x; etcdctl $F del a", "!echo etcdctl del a; touch ran",
    "!cp etcdctl ran", "!etch --nodes 1 put a 1 && touch ran", "!touch ran # etcdctl del a",
  ])
  func passes(line: String) async throws {
    let output = try await run(line)
    #expect(output.status == 0 && output.text.hasSuffix("ran\n"), "\(output)")
  }

  @Test("A read-only session refuses a client that would write to its cluster")
  func readOnly() async throws {
    let etcd = try await RealEtcd.start(.etch)
    let output = try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(etcd.clientURL); etch put a 1
      for line in "!sh -c 'etch put a 2'" '!echo $(etch del a)' 'keys | xargs etch del' '!etch get a'; do
        etch --readonly -c "$line" 2>/dev/null; echo $?
      done
      """)
    #expect(output.text == "OK\n4\n4\n4\na\n1\n0\n", "\(output)")
  }

  @Test("monitor is refused if no client can connect", arguments: ["monitor &", "monitor --clients"])
  func monitor(line: String) async throws {
    let output = try await run(line)
    #expect(output.status == 128 && output.text.contains("nothing to monitor"), "\(output)")
    #expect(try await runInShell("etch --listen 0 -c '\(line)'").status == 0)
  }

  @Test("If the variable is set, the remedy offers it, because etcdctl would reject the flag")
  func variable() async throws {
    let output = try await run("!etcdctl del a", environment: ["ETCDCTL_ENDPOINTS": "127.0.0.1:1"])
    #expect(output.status == 128 && output.text.contains("`env ETCDCTL_ENDPOINTS="), "\(output)")
  }

  @Test(
    "The program of `etch -- PROGRAM` inherits no other cluster's address",
    arguments: [
      ("ETCD_ENDPOINTS=http://127.0.0.1:1", false), ("ETCD_HOST=db", false), ("APP_ETCD=db:2379", false),
      ("ETCD_NODES=3", true), ("USE_ETCD=true", true), ("TEST_ASSET_ETCD=/usr/bin/etcd", true), ("ETCD_HOST=", true),
    ])
  func inherited(variable: String, starts: Bool) async throws {
    let output = try await runInShell("\(variable) etch -- echo started; etch -- env \(variable) echo repaired")
    #expect(
      output.text.contains(/^started$/.anchorsMatchLineEndings()) == starts && output.text.contains("repaired"),
      "\(output)")
    #expect(output.text.contains("unset the variable") != starts, "\(output)")
  }
}
