import Foundation
import TestSupport
import Testing

@Suite("Restoring a snapshot with --member", .timeLimit(.minutes(3)))
struct GuidedRestoreTests {
  private static let cluster = "a=http://127.0.0.1:1,b=http://127.0.0.2:1,c=http://127.0.0.3:1"
  private static let etcdutlFlags =
    "--name a --initial-cluster \(cluster) --initial-advertise-peer-urls http://127.0.0.1:1"

  private let folder = TemporaryFolder()

  /// Creates `old`, the data directory of one of three members, and `backup.db`, a snapshot of it.
  init() async throws {
    try await run(
      """
      etch --data-dir single -c 'put /registry/services/web 1' -c 'snapshot save single.db'
      etch snapshot restore single.db --data-dir old \(Self.etcdutlFlags)
      etch --from-snapshot old snapshot save backup.db
      """)
  }

  /// Returns both standard output and standard error.
  @discardableResult
  private func run(_ script: String, status: Int32 = 0) async throws -> String {
    let prelude = #"exec 2>&1; cd "$1"; etch() { "$0" "$@"; }; "#
    let output = try await Program.run("sh", ["-ec", prelude + script, Program.etch, folder.path])
    try #require(output.status == status, "\(output)")
    return output.text
  }

  private func commands(in text: String) -> String {
    // The final check needs a running cluster.
    text.matches(of: /run: (.*)/).map { String($0.1) }.filter { !$0.hasPrefix("etch assert") }.joined(separator: "\n")
  }

  private func clusterIDs(in text: String) -> [Substring] { text.matches(of: /of cluster (\w+)/).map(\.1) }

  @Test(
    "The printed commands restore the other members of the same cluster",
    arguments: [
      "backup.db", "old/member/snap/db --skip-hash-check --bump-revision 7 --mark-compacted",
      "single.db --initial-cluster \(cluster) --initial-cluster-token 'a b' --wal-dir wal/a",
    ])
  func otherMembers(arguments: String) async throws {
    let first = try await run("etch snapshot restore \(arguments) --member a --data-dir 'new data/a'")
    #expect(first.contains("c at http://127.0.0.3:1") && !first.contains("warning"), "\(first)")
    let ids = clusterIDs(in: first + (try await run(commands(in: first))))
    #expect(ids.count == 3 && Set(ids).count == 1)
    #expect(try await run("ls 'new data'") == "a\nb\nc\n")
  }

  @Test("The old cluster, another snapshot and another revision each have their own cluster ID")
  func distinctIDs() async throws {
    let text = try await run(
      """
      etch --from-snapshot backup.db -c 'put later 1' -c 'snapshot save later.db'
      etch snapshot restore backup.db --data-dir 1 \(Self.etcdutlFlags)
      etch snapshot restore backup.db --data-dir 2 --member a
      etch snapshot restore later.db --data-dir 3 --member a
      etch snapshot restore backup.db --data-dir 4 --member a --bump-revision 5 --mark-compacted
      """)
    #expect(Set(clusterIDs(in: text)).count == 4)
  }

  @Test("Only Kubernetes data gets a higher revision, and only with --member")
  func revisionBump() async throws {
    try await run("etch --from-snapshot backup.db -c 'put /custom/namespaces/kube-system 1' -c 'snapshot save k.db'")
    let cases = [
      ("backup.db --member a", 2), ("k.db", 3), ("k.db --member a --bump-revision 0", 3),
      ("k.db --member a", 1_000_000_003),
    ]
    for (arguments, revision) in cases {
      let text = try await run(
        "rm -rf d; etch snapshot restore \(arguments) --data-dir d; etch --from-snapshot d get / --prefix -w fields")
      #expect(text.contains("\"Revision\" : \(revision)\n"), "\(text)")
    }
    #expect(try await run("etch --from-snapshot d get / --prefix --rev 3", status: 1).contains("has been compacted"))
  }

  @Test("etcdutl's flags warn of the old IDs and of the default peer URL")
  func warnings() async throws {
    let cases: [(arguments: String, warning: String?)] = [
      ("backup.db \(Self.etcdutlFlags)", "same IDs"), ("backup.db", "peer URL http://localhost:2380"),
      ("backup.db \(Self.etcdutlFlags) --initial-cluster-token new", nil), ("single.db", nil),
      ("backup.db \(Self.etcdutlFlags) --initial-cluster a=http://127.0.0.1:1", nil),
    ]
    for (arguments, warning) in cases {
      let text = try await run("rm -rf d; etch snapshot restore \(arguments) --data-dir d")
      #expect(text.contains(warning ?? "warning") == (warning != nil), "\(text)")
    }
  }

  @Test("Old data is refused, and the suggested command keeps it")
  func oldData() async throws {

    for destination in ["old/old-data-1", "old/old-data-2"] {
      let before = try await run("cat old/member/snap/* | cksum")
      let restore = "etch snapshot restore backup.db --member a --data-dir old/ --initial-cluster-token \(destination)"
      let steps = commands(in: try await run(restore, status: 1)).split(separator: "\n")
      try await run(String(try #require(steps.first { $0.contains("--member a") })))
      #expect(try await run("cat \(destination)/member/snap/* | cksum") == before)
    }
  }

  @Test(
    "The data of a running member is neither moved nor written to",
    arguments: ["live --move-old-data", "live/member", "live/member/wal"])
  func runningMember(directory: String) async throws {
    let restore = "snapshot restore live.db --member default --data-dir \(directory)"
    let text = try await run("etch --data-dir live -c 'put a 1' -c 'snapshot save live.db' -c '\(restore)'", status: 1)
    #expect(text.contains("still running") && commands(in: text).isEmpty, "\(text)")
  }

  @Test("The restored revision is shown, with the flags that would increase it")
  func restoredRevision() async throws {
    let text = try await run("etch snapshot restore backup.db --member a")
    #expect(text.contains("goes back to revision 2,") && text.contains("--bump-revision"), "\(text)")
  }

  @Test("A new token is suggested for a repeated restore, unless one was given")
  func repeatedRestore() async throws {
    let restore = "etch snapshot restore backup.db --member"
    #expect(try await run("\(restore) a").contains("a new --initial-cluster-token"))
    #expect(try await !run("\(restore) b --initial-cluster-token x").contains("a new --initial-cluster-token"))
  }

  @Test("After writes, a second restore needs other steps, which work", arguments: ["put new 1", "user add bob:x"])
  func secondRestore(write: String) async throws {
    let restore = "etch snapshot restore single.db --member default --data-dir d"
    try await run("\(restore); etch --data-dir d -c '\(write)'")
    #expect(try await run("\(restore) --move-old-data", status: 1).contains("clients have written since"))
    let advice = try await run(restore, status: 1)
    #expect(!advice.contains("assert"), "\(advice)")
    try await run(commands(in: try await run(commands(in: advice))))
    let contents = try await run("etch --data-dir d -c keys -c 'user list'")
    #expect(contents == "/registry/services/web\n")
    try await run("\(restore) --move-old-data", status: 1)
  }

  @Test("A survivor's command names it once, and still refuses another member's data")
  func survivor() async throws {
    let request = "etch snapshot restore backup.db --member a --data-dir old --initial-cluster a=http://127.0.0.1:1"
    let step = commands(in: try await run("\(request) --dry-run"))
    #expect(!step.contains("--member"), "\(step)")
    let mistake = step.replacing("a=http://127.0.0.1:1", with: "b=http://127.0.0.2:1")
    #expect(try await run(mistake, status: 1).contains("was not moved"))
    try await run(step)
    #expect(try await run("\(request) --move-old-data").contains("nothing to do"))
  }

  @Test("Bad input is explained, and creates nothing")
  func badInput() async throws {
    let cases: [(arguments: String, status: Int32, text: String)] = [
      ("--member x", 1, "choose from a, b, c"), ("--member ''", 1, "no voting member named"),
      ("--member a --name a", 128, "omit --name"), ("--member a --data-dir .", 1, "contains backup.db, old"),
      ("--move-old-data --initial-cluster \(Self.cluster)", 128, "requires --member"),
      ("--member a --data-dir ''", 128, "its value is empty"),
      ("--member a --data-dir single.db", 1, "Not a directory"),
      ("--member x --initial-cluster \(Self.cluster)", 1, "including this member"),
    ]
    for (arguments, status, expected) in cases {
      let text = try await run("etch snapshot restore backup.db \(arguments)", status: status)
      #expect(text.contains(expected) && commands(in: text).isEmpty, "\(text)")
    }
    #expect(try await run("ls -A") == "backup.db\nold\nsingle\nsingle.db\n")
  }

  @Test("A member that never started is left out")
  func unstartedMember() async throws {
    let text = try await run(
      """
      etch --nodes 1 -c 'member add new http://new:2380 --learner' -c 'snapshot save lab.db' >/dev/null
      etch snapshot restore lab.db --member node-1
      """)
    #expect(
      text.contains("http://new:2380 is not in the new cluster") && !text.contains("Copy the snapshot"), "\(text)")
  }

  @Test("A voter without a name is never left out silently")
  func unnamedVoter() async throws {
    try await run("etch --nodes 3 -c 'member add new http://new:2380' -c 'snapshot save lab.db' >/dev/null")
    let omitting = try await run("etch snapshot restore lab.db --member node-1")
    #expect(omitting.contains("warning: the restored cluster omits") && omitting.contains("new=http://new:2380"))
    let including = try await run("etch snapshot restore lab.db --member new")
    #expect(!including.contains("warning") && including.contains("--initial-cluster 'new="), "\(including)")
  }

  @Test("A member that runs on moved files is noticed", .enabled(if: FileManager.default.fileExists(atPath: "/proc")))
  func movedFiles() async throws {
    let restore = "snapshot restore backup.db --member a --data-dir live"
    let text = try await run("etch --data-dir live -c 'put a 1' -c '!mv live/member aside' -c '\(restore)'", status: 1)
    #expect(text.contains("files have been moved"), "\(text)")
  }

  @Test(
    "A relative data directory belongs to a running member only in that member's working directory",
    .enabled(if: FileManager.default.fileExists(atPath: "/proc")), arguments: [(".", 1), ("elsewhere", 0)])
  func movedDirectory(workingDirectory: String, status: Int) async throws {
    let restore = "'\(Program.etch)' snapshot restore '\(folder.file("backup.db"))' --member a --data-dir live"
    try folder.write(
      "mv live aside; mkdir elsewhere; cd \(workingDirectory); \(restore); echo status $?", to: "restore.sh")
    let text = try await run("etch --data-dir live -c 'put a 1' -c '!sh restore.sh' || true")
    #expect(text.contains("status \(status)\n") && text.contains("files have been moved") == (status == 1), "\(text)")
  }

  @Test("snapshot status lists the members only at a terminal")
  func status() async throws {
    #expect(try await run("etch snapshot status backup.db").split(separator: "\n").count == 1)
    let terminal = try PseudoTerminal.run(Program.etch, arguments: ["snapshot", "status", folder.file("backup.db")])
    try terminal.wait(for: "127.0.0.3:1")
  }
}
