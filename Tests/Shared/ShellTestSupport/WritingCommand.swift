import TestSupport
import Testing

/// Lines of bash for a command that writes below the directory `out`.
struct WritingCommand: CustomTestStringConvertible {
  /// Creates the old contents.
  var prepare: String
  var arguments: String
  /// Succeeds if `out` has complete old or new contents, and nothing else.
  var verify: String

  var testDescription: String { arguments }

  static let all = [
    WritingCommand(
      prepare: "echo old > out/f", arguments: "--from-snapshot new.db export /a/ out/f",
      verify: "only out f && { isOld out/f || hasKeys out/f; }"),
    WritingCommand(
      prepare: "echo old > out/f", arguments: "--from-snapshot new.db snapshot save out/f",
      verify: "only out f && { isOld out/f || etch snapshot status out/f; }"),
    WritingCommand(
      prepare: "for n in $names; do echo old > out/$n; done",
      arguments: "--from-snapshot new.db export /a/ out --strip /a --format folder",
      verify: """
        (for n in $names; do isOld out/$n || [ "$(cksum < out/$n)" = "$(cksum < value)" ] || exit 1; done) &&
        { [ -e out/.etch.unfinished ] || isOld out/1 || ! isOld out/8; } && rm -f out/.etch.unfinished && only out $names
        """),
    WritingCommand(
      prepare: "true", arguments: "snapshot restore new.db --data-dir out", verify: "only out || hasKeys out"),
    rewriter("defrag --data-dir out"), rewriter("migrate --data-dir out --target-version 3.6"),
  ]

  private static func rewriter(_ arguments: String) -> WritingCommand {
    WritingCommand(
      prepare: "mkdir -p out/member/snap; head -c -32 new.db > out/member/snap/db", arguments: arguments,
      verify: "only out/member/snap db && hasKeys out/member/snap/db")
  }

  func run(with launcher: String = "", _ lines: String) async throws -> String {
    let script = """
      names=$(seq 8); seq 40000 > value; mkdir out
      { for n in $names; do echo "put /a/$n < value"; done; echo snapshot save new.db; } | etch --nodes 1 > /dev/null
      only() { [ "$(echo $(ls -A $1))" = "${*:2}" ]; }
      isOld() { [ "$(cksum < $1)" = "$(echo old | cksum)" ]; }
      hasKeys() { etch --from-snapshot new.db diff /a/ --with $1 --exit-code --keys-only; }
      prepare() { \(prepare); }
      verify() { if { \(verify); } > log 2>&1; then echo complete; else cat log; ls -lAR out; fi; }
      # Lets the process run in short steps, and leaves it stopped once it has opened its output.
      startAndPause() {
        etch \(arguments) > first.log 2>&1 & first=$!
        while kill -STOP $first && ! [[ $(ls -l /proc/$first/fd) =~ lrwx[^/]*"$(pwd -P)"/out/ ]]; do
          kill -CONT $first; sleep 0.002
        done 2> /dev/null
      }
      \(lines)
      """
    return try await runInShell("cat > test.sh <<'END'\n\(script)\nEND\n\(launcher) bash test.sh").text
  }
}
