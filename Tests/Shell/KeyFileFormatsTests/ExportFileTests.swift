import Foundation
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("Commands leave a complete old or new file", .timeLimit(.minutes(10)))
struct ExportFileTests {
  @Test(
    "Two runs at once, and a signal",
    .enabled("this system has no /proc") { FileManager.default.fileExists(atPath: "/proc/self/fd") },
    arguments: TestTier.sample(WritingCommand.all, every: 3)
  )
  func disturbed(writer: WritingCommand) async throws {
    let output = try await writer.run(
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
      PATH=/nonexistent "$ETCH" --nodes 1 -c 'put a 1' -c 'get a | cat'
      mkdir scratch; TMPDIR=scratch VISUAL=dirname etch --nodes 1 -c 'put a 1' -c 'edit a' 2>&1 | grep -x scratch
      """)
    #expect(output.text.hasSuffix("127\n  cause:  cannot run sh: No such file or directory\nscratch\n"), "\(output)")
  }
}
