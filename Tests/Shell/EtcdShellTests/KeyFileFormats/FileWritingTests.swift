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

  func run(_ writer: Writer, with launcher: String = "", _ lines: String) async throws -> String {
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
    .enabled("this system has no /proc") { FileManager.default.fileExists(atPath: "/proc/self/fd") },
    arguments: TestTier.sample(writers, every: 3)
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

  @Test("A file can be written through a link without a target, and in a directory that can't be listed")
  func unusualDestinations() async throws {
    let output = try await runInShell(
      """
      mkdir links; ln -s second links/first; ln -s ../target links/second; ln -s loop loop; mkdir -m 333 drop
      for path in links/first drop/file loop; do etch --nodes 1 snapshot save $path > /dev/null 2>&1; echo $?; done
      chmod 700 drop; find . -type f | sort
      """)
    #expect(output.text == "0\n0\n5\n./drop/file\n./target\n")
  }

  @Test("> keeps the old file if the output is incomplete, and otherwise writes it in place")
  func redirection() async throws {
    // The limit leaves room for the file of 512 KiB that the thread sanitizer writes at startup.
    let output = try await runInShell(
      """
      seq 120000 > value; run() { etch --nodes 1 -c 'put /a < value' -c "$1" > /dev/null; }
      mkdir out; echo previous > out/f; ln out/f link
      for command in 'export /' 'get --prefix /' 'snapshot save -'; do
        (trap '' XFSZ; ulimit -f 600; run "$command > out/f" 2>&1 | grep -o 'cannot write.*'); cat out/f
      done
      run 'get /a > out/f && echo more >> out/f'; tail -n 2 link; ls -A out
      chmod 555 out; run 'ls / > out/f'; run 'ls / >> out/f'; chmod 755 out; cat link
      run 'diff /a /b --exit-code > out/f' 2> /dev/null; grep -c 120000 link
      """)
    let kept = String(repeating: "cannot write out/f: File too large\nprevious\n", count: 3)
    #expect(output.text == kept + "120000\nmore\nf\n/a\n/a\n1\n")
  }

  @Test("Without sh, the error says so, and edit uses TMPDIR")
  func minimalSystem() async throws {
    let output = try await runInShell(
      """
      PATH=/nonexistent "$ETCH" --nodes 1 -c 'put a 1' -c 'get a > f'
      mkdir scratch; TMPDIR=scratch VISUAL=dirname etch --nodes 1 -c 'put a 1' -c 'edit a' 2>&1 | grep -x scratch
      """)
    #expect(output.text.hasSuffix("127\n  cause:  cannot run sh: No such file or directory\nscratch\n"), "\(output)")
  }
}
