import EtcdServer
import Foundation
import Keyspace
import Synchronization
import TestSupport
import Testing

@testable import EtcdShell

@Suite(.timeLimit(.minutes(10))) struct UnattendedInteropTests {
  @Test("An export that a signal ends can't pass for the whole", .needsEtcd, arguments: ["TERM", "HUP"])
  func interruptedExport(signal: String) async throws {
    let etcd = try await RealEtcd.start()
    defer { etcd.kill() }
    let start = "export ETCDCTL_ENDPOINTS=\(etcd.clientAddress)"
    // The pipe is full long before the last page, so the signal comes in the middle. `timeout` sends it twice, too.
    let piped = try await runInShell(
      """
      \(start)
      seq 1000 1600 | sed 's|.*|put /a/& \(String(repeating: "v", count: 10_000))|' | etch --batch >/dev/null
      mkfifo pipe; etch export /a/ >pipe & exec 3<pipe
      read -r <&3; kill -\(signal) $!; read -r <&3; kill -\(signal) $!; echo "last line: $(tail -n 1 <&3)."
      """)
    #expect(piped.text.contains("last line: {."), "\(piped.text.prefix(100))")
    etcd.freeze()
    let filed = try await runInShell(
      """
      \(start)
      etch export /a/ keys &
      # On Linux, the unfinished file may have no name.
      until [[ $(ls -lA . /proc/$!/fd 2>&1) =~ \\.part|/#[0-9] ]] || ! kill -0 $!; do sleep 0.01; done
      kill -\(signal) $!; wait $! 2>/dev/null; echo $(kill -l $?) keys* .*.part
      """)
    #expect(filed.text.hasSuffix("\(signal) keys* .*.part\n"), "\(filed)")
  }

  @Test("A script ends only when its watch has printed a long history", .needsEtcd, arguments: RealEtcd.releases)
  func longHistory(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(
      release, .init(arguments: ["--unsafe-no-fsync"].filter { _ in release != .v34 }))
    defer { etcd.stop() }
    let output = try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(etcd.clientAddress)
      for part in 1 2 3 4 5 6 7 8; do etch repeat 400 put /bulk/$part x >/dev/null & done; wait
      etch -c 'watch /bulk/ --prefix --rev 1 &' 2>/dev/null | grep -c PUT
      """)
    #expect(output.text == "3200\n")
  }

  @Test(
    "Atomic scripts and batches larger than --max-txn-ops are right on every member of etcd", .needsEtcd,
    arguments: Set(RealEtcd.releases + [RealEtcd.newest]).sorted { $0.rawValue < $1.rawValue })
  func nested(release: RealEtcd.Release) async throws {
    let members = try await RealEtcd.startCluster(of: 3, release)
    defer { for member in members { member.kill() } }
    // The program after `let` is the second writer. A conflict is tried in the first and the last nested transaction.
    let output = try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(members.map(\.clientAddress).joined(separator: ","))
      seq 1000 1499 | sed 's|.*|put /a/& x|' | etch --batch | uniq -c
      for change in 'del /a/1000' 'put /a/1499 y' 'put /a/2 new'; do
        etch --atomic -c 'mv --prefix /a/ /b/' -c "let other = !etch $change" 2>&1 | grep written
      done
      etch du --count-only /b 2>/dev/null
      etch --atomic -c 'mv --prefix /a/ /b/'
      etch du --count-only /
      for member in ${ETCDCTL_ENDPOINTS//,/ }; do etch --endpoints $member get --prefix / -w ndjson | cksum; done | uniq | wc -l
      """)
    #expect(
      output.text.trimmingPrefix(/\s+/)
        == """
        500 OK
        Error: nothing was written: /a/1000 changed in the cluster while the script was running
        Error: nothing was written: /a/1499 changed in the cluster while the script was running
        Error: nothing was written: /a/2 changed in the cluster while the script was running
        500 keys moved
        1000 keys written at revision REV
        500\t/b/
        500\t/
        1

        """.replacing("REV", with: output.text.firstMatch(of: /at revision (\d+)/)?.1 ?? ""), "\(output)")
  }

  @Test("No flag lets a user write outside the roles", .needsEtcd35, arguments: ["--batch", "--atomic", "--dry-run"])
  func permissions(flag: String) async throws {
    let etcd = try await RealEtcd.start()
    defer { etcd.stop() }
    try await etcd.enableAuthentication(rootPassword: "root")
    try await etcd.addUser("joe", password: "joe", prefix: "/a/", rootPassword: "root")
    let output = try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(etcd.clientAddress)
      { seq 300 | sed 's|.*|put /a/& x|'; echo put /b x; echo put /a/last x; } > script
      etch --user joe:joe \(flag) -f script 2>&1 | grep denied
      etch --user root:root ls -r | wc -l
      """)
    #expect(output.text == "script:301:1: etcdserver: permission denied\n\(flag == "--batch" ? 300 : 0)\n")
  }
}
