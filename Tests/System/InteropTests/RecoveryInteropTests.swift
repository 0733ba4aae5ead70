import EtcdAPI
import Foundation
import TestSupport
import Testing

/// Gets keys out of the backups and data directories of real etcd.
@Suite(.timeLimit(.minutes(5))) struct RecoveryInteropTests {
  private let folder = TemporaryFolder()

  @Test(
    "The folder of a killed member of three is read unchanged, and saved as a snapshot that etcd restores",
    .needsEtcd, arguments: RealEtcd.releases)
  func deadMember(release: RealEtcd.Release) async throws {
    // The database then lacks the last writes.
    let cluster = try await RealEtcd.startCluster(of: 3, release, .init(arguments: ["--backend-batch-interval", "1h"]))
    let member = cluster[1]
    let script = (1...30).map { "put /key/\($0 % 20) \($0)\n" }.joined() + "put /leased 1 --ttl 600s\n"
    try #require(try await member.etch(input: script).status == 0)
    let keys = try await member.etch("get", "--prefix", "/", "-w", "ndjson").text
    for member in cluster { member.kill() }

    let listing = #"find "$1" -printf '%p %s %T@ %C@\n'"#
    let before = try await folder.sh(listing, member.dataDirectory).text
    let read = try await TestSupport.etch(
      "--from-snapshot", member.dataDirectory, "get", "--prefix", "/", "-w", "ndjson")
    #expect(read.text == keys && read.errorText.contains("from its WAL"), "\(read)")
    let saved = try await folder.sh(#""$0" --from-snapshot "$1/member/" snapshot save saved.db"#, member.dataDirectory)
    try #require(saved.status == 0, "\(saved)")
    #expect(try await folder.sh(listing, member.dataDirectory).text == before)

    let tool = try #require(RealEtcd.program(release == .v37 ? "etcdutl" : "etcdctl", release))
    let restored = try await RealEtcd.startCluster(of: 1, release) { new in
      let output = try await Program.run(
        tool,
        [
          "snapshot", "restore", folder.file("saved.db"), "--data-dir", new.dataDirectory, "--name", new.name,
          "--initial-cluster", new.initialCluster, "--initial-advertise-peer-urls", new.peerURL,
        ])
      try #require(output.status == 0, "\(output)")
    }
    #expect(try await restored[0].etch("get", "--prefix", "/", "-w", "ndjson").text == keys)

    // This database may lack its storage version. etch then counts its keys as 3.5 does, and etcdutl 3.7 doesn't.
    guard release != .v37 else { return }
    // etcd reserves space behind the pages of its database.
    let database = member.dataDirectory + "/member/snap/db"
    let ours = try await folder.sh(#"cp "$1" db && truncate -s +1M db && "$0" snapshot status db"#, database)
    let theirs = try await folder.sh(#""$1" snapshot status db"#, tool)
    #expect(ours.text == theirs.text && ours.status == 0, "\(ours) \(theirs)")
  }

  @Test("A namespace comes back from any source in one line, and nothing else does", .needsEtcd35)
  func namespace() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let shop = ["acme.io/widgets/shop/w", "namespaces/shop", "pods/shop/web", "services/specs/shop/web"]
    let others = ["clusterroles/shop", "namespaces/shop2", "pods/other/shop", "pods/shop2/web"]
    let puts =
      (shop + others).map { "put /registry/\($0) \($0)\n" }.joined() + "put /registry/events/shop/e 1 --ttl 600s\n"
    _ = try await etcd.etch(
      input: puts + "snapshot save \(folder.file("b.db"))\nexport / \(folder.file("keys"))\n")
    let expected = (shop + ["events/shop/e"]).sorted().map { "/registry/\($0)\n" }
    for source in ["b.db", "keys", "context:old", etcd.dataDirectory] {
      if source == etcd.dataDirectory { etcd.kill() }
      let line = "import \(source) /registry/namespaces/shop '/registry/*/shop/' '/registry/*/*/shop/'"
      let output = try await folder.etch(
        lines: "context old --endpoints \(etcd.clientURL)", "put /registry/pods/shop/web newer",
        "put /registry/pods/shop/more 1", "diff '/registry/*/shop/' --with \(source) --keys-only",
        "diff /registry/pods/shop/web --with \(source)", "del /registry/pods/shop/more", line + " --dry-run", line,
        "find '*' /",
        "diff /registry/events --with \(source)", "echo undoing", "undo", "get --prefix /")
      let plan = expected.map { ($0.contains("pods") ? "~ " : "+ ") + $0 }.joined()
      let start = """
        OK
        OK
        - /registry/events/shop/e
        + /registry/pods/shop/more
        ~ /registry/pods/shop/web
        --- /registry/pods/shop/web in \(source)
        +++ /registry/pods/shop/web@3
        -pods/shop/web
        +newer
        1
        \(plan)5 keys: 4 new, 1 changed, 0 unchanged
        5 keys: 4 new, 1 changed, 0 unchanged
        \(expected.joined())undoing

        """
      #expect(output.status == 0 && output.text.hasPrefix(start), "\(source): \(output)")
      let left = output.text.split(separator: "undoing\n").last?.split(separator: "\n").drop { !$0.hasPrefix("/") }
      #expect(left == ["/registry/pods/shop/web", "newer"], "\(source): \(output)")
    }
  }
}
