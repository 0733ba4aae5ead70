import TestSupport
import Testing

extension LongScenarioTests {
  @Test(
    "A store of 3 MB takes 1 GB of writes on a small disk", .needsUserNamespaces,
    arguments: [(1, 200, ""), (125, 200, ""), (200, 80, ""), (1, 200, "--config-file five-wals.yaml")])
  func smallDisk(runs: Int, megabytes: Int, flags: String) async throws {
    let folder = TemporaryFolder()
    let script = """
      cd "$1"; mkdir disk; mount -t tmpfs -o size=\(megabytes)000000 tmpfs disk
      head -c 1000000 /dev/zero | tr '\\0' x >value
      echo 'max-wals: 5' >five-wals.yaml
      revision=1
      for run in $(seq \(runs)); do
        for write in $(seq \(1000 / runs)); do
          revision=$((revision + 1))
          echo "put k$((revision % 3)) < value"
          echo "compaction $revision"
        done >writes.etch
        "$0" --data-dir disk/d \(flags) -f writes.etch >/dev/null
      done
      "$0" --from-snapshot disk/d/member/snap/db get k1 --keys-only -w json
      """
    let output = try await Program.run(
      "unshare", ["--map-root-user", "--mount", "bash", "-ec", script, Program.etch, folder.path],
      timeout: .seconds(1500))
    #expect(output.status == 0 && output.text.contains(#""revision":1001"#), "\(output)")
  }

  @Test("The files that --max-wals keeps give way when another file fills the disk", .needsUserNamespaces)
  func diskFilledByAnotherFile() async throws {
    let folder = TemporaryFolder()
    let script = """
      cd "$1"; mkdir disk; mount -t tmpfs -o size=300m tmpfs disk
      head -c 1000000 /dev/zero | tr '\\0' x >value
      echo 'max-wals: 5' >five-wals.yaml
      for revision in $(seq 2 300); do
        echo "put k$((revision % 3)) < value"
        echo "compaction $revision"
        if ((revision == 140)); then echo '!cat /dev/zero >disk/backup; truncate -s -500K disk/backup'; fi
      done >writes.etch
      "$0" --data-dir disk/d --config-file five-wals.yaml -f writes.etch >/dev/null
      """
    let output = try await Program.run(
      "unshare", ["--map-root-user", "--mount", "bash", "-ec", script, Program.etch, folder.path],
      timeout: .seconds(600))
    #expect(output.status == 0, "\(output)")
  }
}
