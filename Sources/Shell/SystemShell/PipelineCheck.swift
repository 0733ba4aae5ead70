import GoText
import Platform
import ShellLanguage

/// Rewrites a line for the system shell so that it fails if a program in the middle of a pipeline fails.
///
/// `pipefail` is no substitute: not every `sh` has it, and it also fails for `grep` without a match and for `| head`.
///
/// Each stage runs within a subshell that keeps the stage's pipes open until it has judged the status. So a reader that
/// waits for the end of its input can't finish before its writer is judged, and a writer can't notice that its reader
/// has left before that is recorded.
package struct PipelineCheck: Sendable {
  /// The programs whose status 1 means "no match" or "false".
  package static let predicates: Set = [
    "grep", "egrep", "fgrep", "zgrep", "bzgrep", "xzgrep", "pgrep", "rg", "ag", "ack", "pidof", "diff", "cmp", "test",
    "[", "[[", "expr", "which",
  ]
  /// The builtins that neither read their input nor fail.
  private static let printers: Set = ["echo", "printf", "true", ":"]

  /// The shell functions that the rewritten line calls. Each pipe has a file, which is empty once its reader is done.
  ///
  /// - `etch_begin FILE…` fills the files of a pipeline. If it can't, as on a full disk, only SIGPIPE (141) is excused.
  /// - `etch_resume` gives a stage the `$?` and `set -e` that it would have had.
  /// - `etch_end STATUS INPUT OUTPUT ALLOWED NAME` judges a stage unless OUTPUT is empty, and records that it is done.
  ///   It records a failure in OUTPUT.failed, and a predicate's status 1 in OUTPUT.false. Unless NAME is empty, a
  ///   failure also ends the line, through SIGUSR1, because the function runs in a subshell.
  /// - `etch_finish STATUS FILE…` gives the pipeline a status that shows the failure to `&&`, `||` and `if`.
  private static let functions = """
    trap 'exit 1' USR1; \
    etch_begin() { etch_last=$? etch_options=$- etch_blind=; \
    for etch_file do echo 2>/dev/null >>"$etch_file" || etch_blind=1; done; }; \
    etch_resume() { case $etch_options in *e*) set -e;; esac; return $etch_last; }; \
    etch_end() { if [ -n "$3" ] && { [ -n "$etch_blind" ] || [ -s "$3" ]; }; then \
    case " 0 $4 ${etch_blind:+141} " in *" $1 "*) [ $1 != 1 ] || true 2>/dev/null >>"$3.false";; \
    *) echo 2>/dev/null >>"$3.failed"; [ -z "$5" ] || { \
    echo "$5 failed with status $1 inside a pipeline; to ignore the failure, write (PROGRAM || true)" >&2; \
    kill -USR1 $$; };; esac; fi; \
    [ -z "$2" ] || true 2>/dev/null >|"$2"; return $1; }; \
    etch_finish() { etch_status=$1; shift; for etch_file do if [ -s "$etch_file.failed" ]; then \
    true >|"$etch_file.failed"; [ $etch_status != 0 ] || etch_status=1; fi; done; return $etch_status; };
    """

  package private(set) var text = Self.functions
  private let directory: String?
  private var files: [String] = []
  /// The files that show that a predicate had status 1, with its name.
  private var predicateFiles: [(path: String, name: String)] = []

  /// Nil if the line has no pipeline to check.
  ///
  /// - Parameters:
  ///   - isStored: true if `let` or `put` stores the output.
  ///   - isJob: true if etch waits for the line, although it ends in `&`.
  package init?(_ line: SystemLine, isStored: Bool, isJob: Bool = false) {
    let outline = line.outline
    let isAwaited = isJob || outline.waitsForBackground
    let pipelines = outline.pipelines.filter { pipeline in
      // In `if PROGRAM | grep WORD`, the line asks only for the predicate's answer.
      let reader = pipeline.stages.last.flatMap { outline.commands[$0.commands].last?.name }
      let testsPredicate = pipeline.isHandled && Self.predicates.contains(reader ?? "")
      return !testsPredicate && (isAwaited || !pipeline.isInBackground)
    }
    guard outline.isReliable, !pipelines.isEmpty else { return nil }
    directory = UnixSocket.makePrivateDirectory(prefix: "etch-pipeline")
    var insertions: [Int: String] = [:]  // By byte offset.
    for pipeline in pipelines {
      // Without a directory, name files that can't be created.
      let paths = pipeline.stages.dropLast().map { [directory] in "\(directory ?? "/dev/null")/\($0.range.upperBound)" }
      files += paths
      let pipes = paths.map { shellQuoted($0.utf8) }
      let programs = pipeline.stages.map { outline.commands[$0.commands] }
      // A printer is done at once. It excuses only SIGPIPE, so that the result of `false | true` isn't left to chance.
      let isPrinter = programs.map { $0.allSatisfy { Self.printers.contains($0.name) } }
      for (index, stage) in pipeline.stages.enumerated() {
        let isLast = index == pipes.count
        let ownNames = Self.ownNames(of: programs[index])
        let names = ownNames.filter { !Self.printers.contains($0) && $0 != "read" && $0 != "" }
        let name = Self.shownName(of: ownNames)
        var allowed: [Int32] = isJob ? [128 + SIGTERM] : []  // Scripts stop their own servers with `!kill`.
        if !isLast, isPrinter[index + 1] { allowed.append(128 + SIGPIPE) }
        if !isLast, !names.isEmpty, names.allSatisfy(Self.predicates.contains) {
          allowed.append(1)
          if !pipeline.isHandled { predicateFiles.append((paths[index] + ".false", name)) }
        }
        // `2>/dev/null` says that the user expects a failure. The incomplete output must still not be stored,
        // but a fallback after `||` must not be appended to it either.
        let output = isLast || (stage.isSilenced && (!isStored || pipeline.isHandled)) ? "''" : pipes[index]
        let input = index == 0 || isPrinter[index] ? "''" : pipes[index - 1]
        let statuses = allowed.map(String.init).joined(separator: " ")
        let arguments = "\(input) \(output) '\(statuses)' '\(pipeline.isHandled ? "" : name)'"
        let finish = isLast ? "; etch_finish $? \(pipes.joined(separator: " ")); } " : ""
        let begin = index == 0 ? " { etch_begin \(pipes.joined(separator: " "));" : ""
        insertions[stage.range.lowerBound] = begin + " { set +e; ( etch_resume && :; "
        insertions[stage.range.upperBound] = " ); etch_end $? \(arguments); } " + finish
      }
    }
    var bytes = Array(line.text.utf8)
    for (index, text) in insertions.sorted(by: { $0.key > $1.key }) { bytes.insert(contentsOf: text.utf8, at: index) }
    text += String(decoding: bytes, as: UTF8.self)
  }

  /// The name of a predicate before the last program that had status 1. Needs the line's files.
  package var predicateWithoutMatch: String? {
    predicateFiles.first { directory == nil || access($0.path, F_OK) == 0 }?.name
  }

  /// Call this when the line has ended.
  package func removeFiles() {
    for file in files {
      for suffix in ["", ".false", ".failed"] { unlink(file + suffix) }
    }
    if let directory { rmdir(directory) }
  }

  /// The programs that decide a stage's status, without those that compute their arguments.
  private static func ownNames(of commands: ArraySlice<SystemCommand>) -> [String] {
    let depth = commands.map(\.substitutionDepth).min()
    let outermost = commands.filter { $0.substitutionDepth == depth }.map(\.name)
    // An assignment has no name, and takes its status from its substitution.
    return outermost.contains("") ? commands.map(\.name) : outermost
  }

  /// A name that is safe within quotes. The arguments are left out, because they may contain a password.
  private static func shownName(of names: [String]) -> String {
    let isPlain = names.count == 1 && names[0].utf8.allSatisfy { Word.isNameCharacter($0) || ".+-[".utf8.contains($0) }
    return isPlain && !names[0].isEmpty ? names[0] : "a command"
  }
}
