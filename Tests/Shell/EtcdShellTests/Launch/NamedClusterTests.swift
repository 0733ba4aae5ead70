import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage

@Suite("A job names its cluster", .timeLimit(.minutes(10)))
struct NamedClusterTests {
  private static let setup = """
    echo 'put /a 1' > job; printf '#!/usr/bin/env etch\\nput /a 1\\n' > run; chmod +x run; echo 'name: a' > etcd.yml
    etch --data-dir data -c 'put /a 1' -c 'snapshot save s.db' > /dev/null 2>&1

    """

  @Test(
    "The mistake is refused, and the offered repair works",
    arguments: [
      ("etch -f job", "--nodes 1", "etch --nodes 1 -f job"), ("./run", "--nodes 1", "./run --nodes 1"),
      ("etch -c 'etcdctl put /a 1'", "--nodes 1", "etch --nodes 1 -c 'etcdctl put /a 1'"),
      ("etch --batch -f job", "--nodes 1", "etch --nodes 1 --batch -f job"),
      ("etch --dry-run < job", "--nodes 1", "etch --nodes 1 --dry-run < job"),
      ("ETCDCTL_USER=joe etch < job", "ETCDCTL_USER is set", "ETCDCTL_USER=joe etch --nodes 1 < job"),
      ("ETCDCTL_ENDPOINTS= etch < job", "is empty", "ETCDCTL_ENDPOINTS= etch --nodes 1 < job"),
      ("ETCDCTL_CONTEXT= etch < job", "is empty", "ETCDCTL_CONTEXT= etch --nodes 1 < job"),
      ("ETCDCTL_READONLY=true etch --nodes 1 -f job", "unset", "ETCDCTL_READONLY= etch --nodes 1 -f job"),
      ("etch --config-file etcd.yml put /a 1", "--nodes 1", "etch --config-file etcd.yml --nodes 1 put /a 1"),
      ("etch --config-file etcd.yml -f job", "--nodes 1", "etch --config-file etcd.yml --nodes 1 -f job"),
      ("etch status --nodes 1", "before the command", "etch --nodes 1 status"),
      ("etch --from-snapshot s.db put /a 2", "with -c", "etch --from-snapshot s.db -c 'put /a 2'"),
      ("etch --data-dir dta get --prefix /", "check the path", "etch --data-dir data get --prefix /"),
      ("etch --data-dir dta -c 'snapshot save new.db'", "--nodes 1", "etch --nodes 1 -c 'snapshot save new.db'"),
      (
        "touch -d yesterday s.db; etch --data-dir dta -c 'put /at now' -c 'snapshot save s.db'", "remove s.db",
        "rm -r s.db dta; etch --data-dir dta -c 'put /at now' -c 'snapshot save s.db'"
      ),
    ])
  func refused(mistake: String, advice: String, repair: String) async throws {
    let output = try await runInShell(
      Self.setup + "{ \(mistake); } > /dev/null 2> errors && echo accepted; cat errors; { \(repair); } > /dev/null")
    #expect(output.status == 0 && output.text.contains(advice) && !output.text.contains("accepted"), "\(output)")
  }

  @Test(
    "Standard input keeps the in-memory node, and other scripts run until they need one",
    arguments: [
      "etch < job", "cat job | etch", "ETCDCTL_API=3 ETCDCTL_DIAL_TIMEOUT=3s etch < job", "etch -c 'echo OK'",
      "etch --listen 0 -f job", "etch -f job -- true", "etch --from-snapshot s.db -f job",
      "etch --check -f job && echo OK", "ETCDCTL_READONLY=true etch --data-dir data get /a && echo OK",
    ])
  func accepted(line: String) async throws {
    let output = try await runInShell(Self.setup + line)
    #expect(output.status == 0 && output.text.contains("OK\n"), "\(output)")
  }

  @Test("A piped script can grow the node into a cluster, and keeps its keys")
  func growth() async throws {
    let output = try await runInShell(
      """
      etch <<END
      set one uno
      member add node-b http://node-b:2380
      assert --fails cluster-health
      lab start node-b
      assert cluster(health) = healthy --within 1m
      assert value(one) = uno
      END
      """)
    #expect(output.status == 0 && output.text.hasPrefix("warning: no cluster was specified"), "\(output)")
  }

  @Test(
    "A single command doesn't fall back to the default endpoint beside a variable that etch ignores",
    arguments: [
      ("ETCDCTL_SSH", "cp1"), ("ETCDCTL_LOCAL", "true"), ("ETCDCTL_READONLY", "true"), ("ETCDCTL_DRY_RUN", "1"),
      ("ETCDCTL_ENDPONTS", "a:1"), ("ETCDCTL_ENDPOINT", "a:1"), ("ETCDCTL_CONTEXT", ""), ("ETCH_ENDPOINTS", "a:1"),
    ])
  func ignoredVariable(name: String, value: String) throws {
    func launch(_ words: String) throws -> Launch {
      let arguments = words.split(separator: " ").map { Array($0.utf8) }
      return try Launch(arguments: arguments, environment: [name: value], isInteractive: false)
    }
    let error = #expect(throws: ShellError.self) { try launch("etch put a 1") }
    #expect(error?.message.contains(name) == true)
    #expect(throws: Never.self) { try launch("etch help") }
    for line in ["etcdctl put a 1", "etch --endpoints a:1 --readonly put a 1"] {
      #expect(try launch(line).nodeDoubt == nil, "\(line)")
    }
  }
}
