import Foundation
import TestSupport
import Testing

/// `--batch` and `--atomic` nest more than 128 writes. etcd treats some things differently there, depending on its release.
@Suite("Nested writes obey the rules of flat ones", .needsEtcd, .timeLimit(.minutes(5)))
struct NestedWriteTests {
  private static let releases = Set(RealEtcd.releases + [RealEtcd.newest, .etch]).sorted { $0.rawValue < $1.rawValue }

  /// Runs lines of bash, in which `lines N TEXT` prints a script, and `try FLAG…` runs one and prints its first error.
  private func run(on etcd: RealEtcd, _ lines: String) async throws -> String {
    try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(etcd.clientAddress)
      lines() { seq "$1" | sed "s|.*|$2|"; }
      try() { etch "$@" >/dev/null 2>errors && echo done || grep -om1 'etcdserver: .*' errors; }
      count() { etch "$@" ls -r | wc -l; }
      \(lines)
      """
    ).text
  }

  @Test("Scripts fill the quota as single puts do, and raise no alarm before it is full", arguments: releases)
  func quota(release: RealEtcd.Release) async throws {
    // Otherwise the size that etcd sees lags behind by a tenth of a second.
    let limits = ["--quota-backend-bytes", "250000", "--backend-batch-limit", "1"]
    let etcd = try await RealEtcd.start(release, .init(arguments: limits))
    let output = try await run(
      on: etcd,
      """
      lines 1000 'put /a/& x' > script
      for flag in --atomic --batch; do try $flag -f script; count; etch alarm list; done
      lines 2000 "put /b/& $(printf %01000d 0)" | try --batch
      [ "$(count)" -lt 1250 ] && etch alarm list | grep -o NOSPACE
      printf 'del /a/1\\nput /c x\\ndel /a/2\\n' | etch --batch --keep-going 2>&1 | grep -oE '^1$|stdin:.'
      """)
    let refusal = "etcdserver: mvcc: database space exceeded"
    #expect(output == "\(refusal)\n0\ndone\n1000\n\(refusal)\nNOSPACE\n1\nstdin:2\n1\n")
  }

  @Test("A user who may not ask for the status raises no alarm either", arguments: releases)
  func quotaOfUser(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release, .init(arguments: ["--quota-backend-bytes", "250000"]))
    try await etcd.enableAuthentication(rootPassword: "r")
    try await etcd.addUser("joe", password: "j", prefix: "/a/", rootPassword: "r")
    let output = try await run(
      on: etcd, "lines 1000 'put /a/& x' | try --user joe:j --atomic; etch --user root:r alarm list")
    #expect(output == "etcdserver: mvcc: database space exceeded\n")
  }

  @Test(
    "Members of etcd and etch all refuse puts during NOSPACE, accept deletions, and refuse both during CORRUPT",
    .needsProgram("curl"), arguments: releases.filter { $0 != .etch })
  func alarms(release: RealEtcd.Release) async throws {
    let (client, peer) = ("http://127.0.0.1:\(FreePort.pick())", "http://127.0.0.1:\(FreePort.pick())")
    let etcd = RealEtcd.member(release, beside: [("node-b", peer)])
    try etcd.spawn()
    let folder = TemporaryFolder()
    let other = try await ServedProcess.start([
      "--name", "node-b", "--data-dir", folder.path, "--initial-cluster", etcd.initialCluster, "--listen-client-urls",
      client, "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
    ])
    try await etcd.waitUntilServing()
    let output = try await run(
      on: etcd,
      """
      raise() { curl -so /dev/null \(etcd.clientURL)/v3/maintenance/alarm -d '{"action":1,"memberID":1,"alarm":"'$1'"}'; }
      lines 600 'put /a/& x' | try --batch
      raise NOSPACE
      for flag in --batch --atomic; do
        lines 200 'put /b/& x' | try $flag
        { echo put /b x; lines 200 'del /a/&'; } | try $flag
      done | uniq -c
      count; ETCDCTL_ENDPOINTS=\(client) count
      lines 200 'del /a/&' | try --batch
      lines 400 'del /a/&' | try --atomic
      count; ETCDCTL_ENDPOINTS=\(client) count
      raise CORRUPT
      lines 600 'del /a/&' | try --batch
      etch alarm disarm >/dev/null
      count; ETCDCTL_ENDPOINTS=\(client) count
      """)
    #expect(
      output.trimmingPrefix("done\n      ") == """
        4 etcdserver: mvcc: database space exceeded
        600\n600\ndone\ndone\n200\n200
        etcdserver: corrupt cluster
        200\n200\n
        """, "\(output)")
    _ = await other.end(by: SIGKILL)
  }

  @Test("The options of a put and their errors are those of single lines", arguments: releases)
  func options(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    let output = try await run(
      on: etcd,
      """
      lease=$(etch lease grant 600 | cut -d ' ' -f 2)
      for flag in --strict --batch; do
        lines 150 "put /a/& old& --lease $lease" | try --batch
        { lines 150 'put /b/& x'; echo 'put /a/1 new --prev-kv'; echo 'put /a/2 --ignore-value'
          echo 'put /a/3 new --ignore-lease'; echo 'del /a/4 --prev-kv'; echo 'del /a/none'; echo 'put /a/4 again'
          lines 150 'del /b/&'; echo 'put /c --ignore-value'
          lines 150 'put /b/& y'; echo 'put /c x --lease 1234'; echo 'put /d x'; } > script
        { etch $flag --keep-going -f script 2>&1; etch export / | sed 's/"create_revision.*"version":[0-9]*//'; } > out$flag
        etch del --prefix / >/dev/null
      done
      diff out--strict out--batch; grep -o '^script.*' out--batch
      """)
    #expect(
      output == """
        done\ndone
        script:307:1: etcdserver: key not found
        script:458:1: etcdserver: requested lease not found\n
        """)
  }

  @Test("A user gets nothing past the roles, also if they change while the script runs", arguments: releases)
  func permissions(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release, .init(arguments: ["--bcrypt-cost", "4"]))
    let output = try await run(
      on: etcd,
      """
      lease=$(etch lease grant 600 | cut -d ' ' -f 2)
      try <<END
      put /secret old --lease $lease
      role add joe
      role grant-permission joe readwrite /a/ --prefix
      role grant-permission joe readwrite /b
      user add joe:joe
      user grant-role joe joe
      role add root
      user add root:root
      user grant-role root root
      auth enable
      END
      root='--user root:root'
      for flag in --batch --atomic; do
        { lines 200 'put /a/& x'; echo put /a/leased x --lease $lease; } | try --user joe:joe $flag
      done
      { lines 200 'put /a/& x'; echo login joe:joe; lines 200 'put /a/& y'; echo put /c x; } | try $root --batch
      { lines 200 'put /a/& x'; echo put /b x; echo "let done = !etch $root role revoke-permission joe /b"; } |
        try --user joe:joe --atomic
      etch $root role grant-permission joe write /secret >/dev/null
      printf 'put /a/1 x\\nput /secret new --prev-kv\\n' | try --user joe:joe --batch
      { lines 200 'put /a/& x'; echo put /a/leased x --lease $lease; } | try --user joe:joe --atomic
      count $root
      """)
    #expect(output == "done\n" + String(repeating: "etcdserver: permission denied\n", count: 5) + "done\n202\n")
  }
}
