import TestSupport
import Testing

/// Unlike tmpfs, ext4 keeps the blocks of a preallocation that fails.
@Suite(.timeLimit(.minutes(5))) struct PreallocationTests {
  private static let mount = "truncate -s 200M image; mkfs.ext4 -qm 0 image; mkdir disk; mount -o loop image disk"

  fileprivate static func run(_ script: String) async throws -> Program.Output {
    let folder = TemporaryFolder()
    defer { withExtendedLifetime(folder) {} }
    // The namespace unmounts the disk at its end.
    return try await Program.run(
      "unshare",
      ["--mount", "bash", "-ec", "cd \"$1\"; PATH=$PATH:/usr/sbin; \(mount)\n\(script)", Program.etch, folder.path])
  }

  @Test(
    "A new WAL file leaves room for the checkpoint that frees the old one", .needsLoopDevice,
    arguments: [40_000_000, 64_500_000])
  func newSegment(freeBytes: Int) async throws {
    let script = """
      head -c 1000000 /dev/zero | tr '\\0' x >value
      writes() { for revision in $(seq $1 $2); do printf 'put k < value\\ncompaction %d\\n' $revision; done; }
      writes 2 60 | "$0" --data-dir disk/d >/dev/null
      sync -f disk
      fallocate -l $(($(df -B1 --output=avail disk | tail -1) - \(freeBytes))) disk/other
      writes 61 200 | "$0" --data-dir disk/d >/dev/null
      """
    let output = try await Self.run(script)
    #expect(output.status == 0, "\(output)")
  }

  @Test(
    "Writes continue after another program has filled a disk that had little room for a checkpoint", .needsLoopDevice)
  func filledByOthers() async throws {
    let script = """
      head -c 1000000 /dev/zero | tr '\\0' x >value
      {
        for key in $(seq 40); do echo "put $key < value"; done
        for revision in $(seq 42 66); do printf 'put k < value\\ncompaction %d\\n' $revision; done
        echo '!cat /dev/zero >disk/other; sync -f disk; cat /dev/zero >>disk/other; true'
        for _ in 1 2 3 4 5; do echo 'put k < value'; done
      } >writes.etch
      "$0" --data-dir disk/d -f writes.etch >/dev/null
      """
    let output = try await Self.run(script)
    #expect(output.status == 0, "\(output)")
  }
}

extension Trait where Self == ConditionTrait {
  fileprivate static var needsLoopDevice: Self {
    .enabled("needs root, mkfs.ext4 and a loop device") { (try? await PreallocationTests.run(""))?.status == 0 }
  }
}
