import Foundation
import TestSupport
import Testing

/// Takes the same locks with etch and with etcdctl.
@Suite(.timeLimit(.minutes(5))) struct LockInteropTests {
  @Test("etch and etcdctl never hold a lock at the same time", .needsEtcd35, arguments: RealEtcd.since35)
  func exclusion(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    let etcdctl = try #require(RealEtcd.program("etcdctl", release))
    let folder = TemporaryFolder()
    // mkdir fails if another process holds the lock, too.
    let work = "mkdir \(folder.file("held")) && sleep 0.02 && rmdir \(folder.file("held"))"
    let outputs = try await withThrowingTaskGroup(of: [Program.Output].self) { group in
      for program in [Program.etch, etcdctl, Program.etch, etcdctl] {
        group.addTask {
          var outputs: [Program.Output] = []
          for _ in 0..<3 {
            outputs.append(
              try await Program.run(
                program, ["--endpoints", etcd.clientURL, "lock", "/lock", "--", "sh", "-c", work]))
          }
          return outputs
        }
      }
      return try await group.reduce(into: []) { $0 += $1 }
    }
    #expect(outputs.count == 12 && outputs.allSatisfy { $0.status == 0 }, "\(outputs.filter { $0.status != 0 })")
    #expect(try await etcd.etcdctl("get", "--prefix", "/lock").stdout.isEmpty)
  }

  @Test(
    "A program run under a lock gets its key, and lock exits with the program's status", .needsEtcd35,
    arguments: RealEtcd.since35)
  func status(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    let etcdctl = try #require(RealEtcd.program("etcdctl", release))
    for (words, status) in [
      (["sh", "-c", #"case $ETCD_LOCK_KEY in /lock/?*) test "$ETCD_LOCK_REV" -gt 1;; *) false;; esac"#], Int32(0)),
      (["sh", "-c", "exit 3"], 3), (["false"], 1), (["/nonexistent"], 1),
    ] {
      for program in [Program.etch, etcdctl] {
        let output = try await Program.run(
          program, ["--endpoints", etcd.clientURL, "lock", "/lock", "--ttl", "5", "--"] + words)
        #expect(output.status == status, "\(words): \(output)")
      }
    }
  }
}
