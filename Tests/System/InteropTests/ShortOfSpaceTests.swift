import TestSupport
import Testing

@Suite(.needsUserNamespaces, .timeLimit(.minutes(10))) struct ShortOfSpaceTests {
  /// Runs a Bash script beside a disk of 300 MB, on which `disk/d` has three WAL files and a small database.
  private func run(_ script: String, _ arguments: String...) async throws -> Program.Output {
    let folder = TemporaryFolder()
    let setup = """
      cd "$1"; mkdir disk; mount -t tmpfs -o size=300m tmpfs disk
      head -c 1000000 /dev/zero | tr '\\0' x >value
      echo 'max-wals: 5' >five-wals.yaml
      for revision in $(seq 2 140); do printf 'put k < value\\ncompaction %d\\n' $revision; done >writes.etch
      "$0" --data-dir disk/d --config-file five-wals.yaml -f writes.etch >/dev/null
      sequences() { ls disk/d/member/wal | cut -c 16 | xargs; }
      leave() { head -c $(($(df -B1 --output=avail disk | tail -1) - $1)) /dev/zero >disk/other; }
      serve() {
        "$0" serve --data-dir disk/d --max-wals 5 --listen-peer-urls http://127.0.0.1:0 \\
          --listen-client-urls http://127.0.0.1:$1 --advertise-client-urls http://127.0.0.1:$1 2>log &
        trap "kill $!; wait" EXIT
        until "$0" --endpoints 127.0.0.1:$1 get k &>/dev/null; do kill -0 $!; done
      }
      """
    return try await Program.run(
      "unshare",
      ["--map-root-user", "--mount", "bash", "-ec", "\(setup)\n\(script)", Program.etch, folder.path] + arguments,
      timeout: .seconds(280))
  }

  @Test("A nearly full disk costs only as many WAL files as free the missing space, and the log says so")
  func oldestFileGoes() async throws {
    let script = """
      sequences
      leave 55000000
      "$0" serve --data-dir disk/d $2 --listen-peer-urls http://127.0.0.1:0 \\
        --listen-client-urls http://127.0.0.1:$3 --advertise-client-urls http://127.0.0.1:$3 2>log &
      until "$0" --endpoints 127.0.0.1:$3 put k small &>/dev/null; do kill -0 $!; done
      kill $!; wait $!
      sequences
      grep -c 'removing the oldest WAL files' log
      "$0" --data-dir disk/d get k --print-value-only
      """
    for flags in ["--max-wals 5", ""] {
      let output = try await run(script, flags, "\(FreePort.pick())")
      #expect(output.text == "0 1 2\n1 2\n1\nsmall\n", "\(flags): \(output)")
    }
  }

  @Test("Old WAL files make room for a database that has outgrown its last checkpoint")
  func growingDatabase() async throws {
    let script = """
      serve $2
      # Each put adds 1 MB to the database, and almost nothing to the WAL. The total exceeds the free space.
      "$0" --endpoints 127.0.0.1:$2 -c 'repeat 140 put k --ignore-value' >/dev/null
      until [ $(stat -c %s disk/d/member/snap/db) -gt 135000000 ]; do
        if grep 'No space left' log; then exit 1; fi
        sleep 0.1
      done
      """
    let output = try await run(script, "\(FreePort.pick())")
    #expect(output.status == 0, "\(output)")
  }

  @Test("Old WAL files stay if a grown database cannot fit even without them")
  func databaseTooLarge() async throws {
    let script = """
      serve $2
      "$0" --endpoints 127.0.0.1:$2 -c 'repeat 270 put k --ignore-value' >/dev/null
      until grep -q 'No space left' log; do sleep 0.1; done
      sequences
      """
    let output = try await run(script, "\(FreePort.pick())")
    #expect(output.text == "0 1 2\n", "\(output)")
  }

  @Test("Old WAL files stay if a deleted database cannot be written again, because they are the only copy of the data")
  func databaseDeleted() async throws {
    let script = """
      mount -o remount,size=900m disk
      "$0" --data-dir disk/d --config-file five-wals.yaml -c 'repeat 200 put k --ignore-value' >/dev/null
      serve $2
      leave 15000000
      mv disk/d/member/snap/db disk/moved  # Unlike a deletion, this frees no space.
      until grep -q 'No space left' log; do sleep 0.1; done
      trap - EXIT; kill $!; wait $! || rm disk/other
      sequences
      "$0" --data-dir disk/d get k --print-value-only | tr -d '\\n' | cmp value
      """
    let output = try await run(script, "\(FreePort.pick())")
    #expect(output.status == 0 && output.text == "0 1 2\n", "\(output)")
  }

  @Test("A database that is moved back lets old WAL files go again")
  func databaseMovedBack() async throws {
    let script = """
      mount -o remount,size=900m disk
      "$0" --data-dir disk/d --config-file five-wals.yaml -c 'repeat 200 put k --ignore-value' >/dev/null
      serve $2
      leave 15000000
      mv disk/d/member/snap/db disk/moved
      until grep -q 'run `snapshot save` before' log; do sleep 0.1; done
      mv disk/moved disk/d/member/snap/db
      while [ "$(sequences)" = '0 1 2' ]; do sleep 0.1; done
      """
    let output = try await run(script, "\(FreePort.pick())")
    #expect(output.status == 0, "\(output)")
  }

  @Test("A deleted database is written again into its own space, while every WAL file stays", arguments: [false, true])
  func databaseReusesSpace(isRestored: Bool) async throws {
    let script = """
      if $3; then
        "$0" --nodes 1 -c 'put old 1' -c 'snapshot save backup.db' &>/dev/null
        rm -r disk/d
        "$0" snapshot restore backup.db --data-dir disk/d &>/dev/null
        "$0" --data-dir disk/d --config-file five-wals.yaml -f writes.etch >/dev/null
      fi
      "$0" --data-dir disk/d --config-file five-wals.yaml -c 'repeat 20 put k --ignore-value' >/dev/null
      serve $2
      before=$(sequences)
      leave 5000000
      rm disk/d/member/snap/db
      until [ -e disk/d/member/snap/db ]; do
        if grep 'No space left' log; then exit 1; fi
        [ "$(sequences)" = "$before" ] || [ -e disk/d/member/snap/db ]
        sleep 0.01
      done
      trap - EXIT; kill $!; wait $!
      "$0" --data-dir disk/d get k --print-value-only | tr -d '\\n' | cmp value
      if $3; then "$0" --data-dir disk/d get old; fi
      """
    let output = try await run(script, "\(FreePort.pick())", "\(isRestored)")
    #expect(output.status == 0, "\(output)")
  }

  @Test("A deleted database that the keys have outgrown gets the WAL's preallocated space")
  func databaseTakesPreallocation() async throws {
    let script = """
      serve $2
      for key in $(seq 12); do "$0" --endpoints 127.0.0.1:$2 put new$key <value >/dev/null; done
      leave 1000000
      rm disk/d/member/snap/db
      trap - EXIT; kill $!; wait $!
      test -e disk/d/member/snap/db
      """
    let output = try await run(script, "\(FreePort.pick())")
    #expect(output.status == 0, "\(output)")
  }

  @Test("The WAL takes back the space that it has lent to a checkpoint")
  func lentSpaceReturns() async throws {
    let script = """
      serve $2
      for key in $(seq 3); do "$0" --endpoints 127.0.0.1:$2 put new$key <value >/dev/null; done
      leave 0
      mv disk/d/member/snap/db disk/moved
      until [ -e disk/d/member/snap/db ]; do sleep 0.1; done
      rm disk/other
      until [ $(stat -c %s "$(ls disk/d/member/wal/*.wal | tail -1)") = 64000000 ]; do sleep 0.1; done
      """
    let output = try await run(script, "\(FreePort.pick())")
    #expect(output.status == 0, "\(output)")
  }
}
