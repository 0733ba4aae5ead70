import Foundation
import TestSupport
import Testing

@Suite("Commands leave a complete old or new file", .timeLimit(.minutes(10)))
struct FileWritingTests {
  /// Lines of bash for a command that writes below the directory `out`.
  struct Writer: CustomTestStringConvertible {
    /// Creates the old contents.
    var prepare: String
    var arguments: String
    /// Succeeds if `out` has complete old or new contents, and nothing else.
    var verify: String

    var testDescription: String { arguments }
  }

  static let writers = [
    Writer(
      prepare: "echo old > out/f", arguments: "--from-snapshot new.db export /a/ out/f",
      verify: "only out f && { isOld out/f || hasKeys out/f; }"),
    Writer(
      prepare: "echo old > out/f", arguments: "--from-snapshot new.db snapshot save out/f",
      verify: "only out f && { isOld out/f || etch snapshot status out/f; }"),
    Writer(
      prepare: "for n in $names; do echo old > out/$n; done",
      arguments: "--from-snapshot new.db export /a/ out --strip /a --format folder",
      verify: """
        (for n in $names; do isOld out/$n || [ "$(cksum < out/$n)" = "$(cksum < value)" ] || exit 1; done) &&
        { [ -e out/.etch.unfinished ] || isOld out/1 || ! isOld out/8; } && rm -f out/.etch.unfinished && only out $names
        """),
    Writer(
      prepare: "true", arguments: "snapshot restore new.db --data-dir out", verify: "only out || hasKeys out"),
    rewriter("defrag --data-dir out"), rewriter("migrate --data-dir out --target-version 3.6"),
  ]

  private static func rewriter(_ arguments: String) -> Writer {
    Writer(
      prepare: "mkdir -p out/member/snap; head -c -32 new.db > out/member/snap/db", arguments: arguments,
      verify: "only out/member/snap db && hasKeys out/member/snap/db")
  }

  private func run(_ writer: Writer, with launcher: String = "", _ lines: String) async throws -> String {
    let script = """
      names=$(seq 8); seq 40000 > value; mkdir out
      { for n in $names; do echo "put /a/$n < value"; done; echo snapshot save new.db; } | etch --nodes 1 > /dev/null
      only() { [ "$(echo $(ls -A $1))" = "${*:2}" ]; }
      isOld() { [ "$(cksum < $1)" = "$(echo old | cksum)" ]; }
      hasKeys() { etch --from-snapshot new.db diff /a/ --with $1 --exit-code --keys-only; }
      prepare() { \(writer.prepare); }
      verify() { if { \(writer.verify); } > log 2>&1; then echo complete; else cat log; ls -lAR out; fi; }
      # Lets the process run in short steps, and leaves it stopped once it has opened its output.
      startAndPause() {
        etch \(writer.arguments) > first.log 2>&1 & first=$!
        while kill -STOP $first && ! [[ $(ls -l /proc/$first/fd) =~ lrwx[^/]*"$(pwd -P)"/out/ ]]; do
          kill -CONT $first; sleep 0.002
        done 2> /dev/null
      }
      \(lines)
      """
    return try await runInShell("cat > test.sh <<'END'\n\(script)\nEND\n\(launcher) bash test.sh").text
  }

  @Test(
    "Two runs at once, and a signal",
    .enabled("this system has no /proc") { FileManager.default.fileExists(atPath: "/proc/self/fd") }, arguments: writers
  )
  func disturbed(writer: Writer) async throws {
    let output = try await run(
      writer,
      """
      prepare; startAndPause
      : > second.log; etch \(writer.arguments) > second.log 2>&1 & second=$!
      while [ ! -s second.log ] && kill -0 $second 2> /dev/null; do sleep 0.01; done
      kill -CONT $first 2> /dev/null
      # Only one command at a time may work on a data directory, so the other one fails.
      wait $first; failures=$(($? != 0)); wait $second || ((failures++))
      ((failures <= \(writer.arguments.contains("--data-dir") ? 1 : 0))) || cat first.log second.log
      verify
      rm -r out; mkdir out; prepare; startAndPause
      { kill -TERM $first; kill -CONT $first; wait $first; } 2> /dev/null
      verify
      """)
    #expect(output == "complete\ncomplete\n")
  }

  @Test("A full disk", .needsUserNamespaces, arguments: writers)
  func fullDisk(writer: Writer) async throws {
    let output = try await run(
      writer, with: "unshare --map-root-user --mount",
      """
      mkdir disk; mount -t tmpfs -o size=4m tmpfs disk; mkdir disk/out; mount --bind disk/out out; prepare
      cat /dev/zero > disk/filler 2> /dev/null; truncate -s -500K disk/filler
      errors=$(etch \(writer.arguments) 2>&1) && echo succeeded
      [[ $errors = *'No space left'* ]] || echo "$errors"
      verify
      """)
    #expect(output == "complete\n")
  }

  @Test("A mounted file is left alone, with a remedy", .needsUserNamespaces)
  func mountedFile() async throws {
    let output = try await runInShell(
      """
      echo old > a; touch b
      unshare --map-root-user --mount sh -c "mount --bind a b; etch --nodes 1 -c 'put k 1' -c 'export k b'; cat b"
      """)
    #expect(output.text.contains("mount its directory") && output.text.hasSuffix("old\n"), "\(output)")
  }
}
