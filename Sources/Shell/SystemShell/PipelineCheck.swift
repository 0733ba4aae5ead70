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
  /// The builtins that neither read their input nor fail.
  private static let printers: Set = ["echo", "printf", "true", ":"]
  /// The statuses with which programs report a closed pipe: SIGPIPE, and those of curl, Python and xargs.
  private static let closedPipeStatuses = "141 23 32 120 123 125"

  /// The shell functions that the rewritten line calls. Each pipe has a file, which is empty once its reader is done.
  ///
  /// - `etch_begin FILE…` fills the files of a pipeline. If it can't, as on a full disk, the check is "blind".
  /// - `etch_resume` gives a stage the `$?` and `set -e` that it would have had.
  /// - `etch_note OUTPUT STATUS` records a predicate's status in OUTPUT.answer, and keeps `$?`.
  /// - `etch_ask OUTPUT PREDICATE…` runs a predicate, and notes its status. Bash has status 1 for a failed redirection
  ///   too, but then never calls the function.
  /// - `etch_left OUTPUT` tells whether the reader is done. A blind check finds out by writing to the pipe.
  /// - `etch_end STATUS INPUT OUTPUT ALLOWED NAME` judges a stage unless OUTPUT is empty, and records that it is done.
  ///   It records a failure in OUTPUT.failed, and a predicate's status 1 in OUTPUT.false. Unless NAME is empty, a
  ///   failure also ends the line, through SIGUSR1, because the function runs in a subshell. In a condition, a failure
  ///   that is no answer sends SIGUSR2, for a status on which etch doesn't branch.
  /// - `etch_finish STATUS FILE…` gives the pipeline a status that shows the failure to `&&`, `||` and `if`. It sends the
  ///   signal, because Bash runs a trap even between starting two stages, and would skip the second. A blind check
  ///   can't wait for that, and nor can a pipeline in the background, which may never end.
  private static let functions = """
    trap 'exit 1' USR1; trap 'exit 126' USR2; \
    etch_begin() { etch_last=$? etch_options=$- etch_blind=; set +e; \
    for etch_file do echo 2>/dev/null >>"$etch_file" || etch_blind=1; done; }; \
    etch_errexit() { case $etch_options in *e*) set -e;; esac; }; \
    etch_resume() { etch_errexit; return "$etch_last"; }; \
    etch_call() { shift; "$@"; }; \
    etch_note() { set -- "$1" "$2" "$?"; echo "$2" 2>/dev/null >|"$1.answer" || :; return "$3"; }; \
    etch_ask() { etch_call "$@" && etch_note "$1" 0 || etch_note "$1" "$?"; }; \
    etch_in() { case " $2 " in *" $1 "*) return 0;; esac; return 1; }; \
    etch_left() { if [ -n "$etch_blind" ]; then ! (echo) 2>/dev/null; else [ ! -s "$1" ]; fi; }; \
    etch_stop() { [ -z "$etch_signal" ] || kill -"$etch_signal" "$$" 2>/dev/null; }; \
    etch_end() { etch_answer=$etch_blind; \
    [ ! -s "$3.answer" ] || { IFS= read etch_answer <"$3.answer"; true >|"$3.answer"; }; \
    if [ -z "$3" ] || [ "$1" = 0 ]; then :; \
    elif etch_in "$1" "$4" || { [ "$1" = 1 ] && etch_in "asked=$etch_answer" "$4"; }; then \
    [ "$1" != 1 ] || true 2>/dev/null >>"$3.false"; \
    elif ! { etch_in "$1" "$etch_closed" && etch_left "$3"; }; then \
    etch_signal=; [ -z "$5" ] || { \
    echo "$5 failed with status $1 inside a pipeline; to ignore the failure, write (PROGRAM || true)" >&2; \
    etch_signal=USR1; if etch_in condition "$4" && { [ "$1" -gt 125 ] || { [ "$1" != 1 ] && etch_in strict "$4"; }; }; \
    then etch_signal=USR2; fi; }; echo "$etch_signal" 2>/dev/null >|"$3.failed" || { [ -n "$5" ] || { etch_signal=USR2; \
    echo "a pipeline failed, and etch needs a writable TMPDIR to handle that" >&2; }; etch_stop; }; \
    if etch_in background "$4"; then etch_stop; fi; fi; \
    [ -z "$2" ] || true 2>/dev/null >|"$2"; return "$1"; }; \
    etch_finish() { etch_status=$1; shift; for etch_file do if [ -s "$etch_file.failed" ]; then \
    IFS= read etch_signal <"$etch_file.failed"; true >|"$etch_file.failed"; etch_stop; \
    [ "$etch_status" != 0 ] || etch_status=1; fi; done; etch_errexit; return "$etch_status"; };
    """

  /// The functions that keep the fallback after `||` from being stored together with a failed pipeline's output.
  ///
  /// - `etch_peek LAST` passes on the output, and copies its first byte to the file.
  /// - `etch_settle LAST FILE…` is `etch_finish` for the status in LAST.status. It ends the line if output preceded a
  ///   failure.
  private static let fallbackFunctions = """
    etch_peek() { command -p dd bs=1 count=1 2>/dev/null | command -p tee "$1"; command -p cat; }; \
    etch_settle() { etch_peeked=$1; shift; IFS= read etch_status <"$etch_peeked.status" || kill -USR1 "$$"; \
    etch_finish "$etch_status" "$@" || [ "$etch_status" = 141 ] || [ ! -s "$etch_peeked" ] || { \
    echo "the pipeline failed after it had printed output, to which its fallback would be appended; \
    to ignore a failure, write (PROGRAM || true) instead" >&2; kill -USR1 "$$"; }; return "$etch_status"; };
    """

  package private(set) var text = ""
  private let directory: String?
  private let inBash: Bool
  private let isStored: Bool
  private let isJob: Bool
  private let isCondition: Bool
  private var files: [String] = []
  /// The files that show that a predicate had status 1, with its name.
  private var predicateFiles: [(path: String, name: String)] = []
  /// The text to insert around the stages, and after that before the predicates, by byte offset.
  private var insertions: [Int: String] = [:]
  private var predicatePrefixes: [Int: String] = [:]

  /// Nil if the line has no pipeline to check.
  ///
  /// - Parameters:
  ///   - isStored: true if `let` or `put` stores the output, or `each` takes its items from it.
  ///   - isJob: true if etch waits for the line, although it ends in `&`.
  ///   - isFed: true if the first program reads the output of an etch command.
  ///   - isCondition: true if etch branches on the line's status.
  package init?(
    _ line: SystemLine, inBash: Bool, isStored: Bool, isJob: Bool = false, isFed: Bool = false,
    isCondition: Bool = false
  ) {
    let outline = isFed && isStored ? SystemLineOutline(line.text.utf8, isFed: true) : line.outline
    let isAwaited = isJob || outline.waitsForBackground
    let pipelines = outline.pipelines.filter { pipeline in
      // In a further subshell, `jobs` would find no jobs.
      let listsJobs = outline.commands[pipeline.stages[0].commands].contains { $0.name == "jobs" }
      let needsCheck =
        (pipeline.stages.count > 1 && !outline.testsPredicate(pipeline)) || (isStored && pipeline.hasFallback)
      return needsCheck && !listsJobs && (isAwaited || !pipeline.isInBackground)
    }
    guard outline.isReliable, !pipelines.isEmpty else { return nil }
    self.inBash = inBash
    self.isStored = isStored
    self.isJob = isJob
    self.isCondition = isCondition
    directory = UnixSocket.makePrivateDirectory(prefix: "etch-pipeline")
    for pipeline in pipelines { wrap(pipeline, of: outline) }
    var bytes = Array(line.text.utf8)
    for (index, text) in insertions.merging(predicatePrefixes, uniquingKeysWith: +).sorted(by: { $0.key > $1.key }) {
      bytes.insert(contentsOf: text.utf8, at: index)
    }
    // Many programs also have status 1 for a closed pipe, but an error message must not pass for their result.
    text = "etch_closed='\(Self.closedPipeStatuses)\(isStored ? "" : " 1")'; " + Self.functions
    text += (isStored ? Self.fallbackFunctions : "") + String(decoding: bytes, as: UTF8.self)
  }

  private mutating func wrap(_ pipeline: SystemLineOutline.Pipeline, of outline: SystemLineOutline) {
    // Without a directory, name files that can't be created.
    let paths = pipeline.stages.map { [directory] in "\(directory ?? "/dev/null")/\($0.range.upperBound)" }
    files += paths
    let quoted = paths.map { shellQuoted($0.utf8) }
    let pipes = quoted.dropLast().joined(separator: " ")
    let programs = pipeline.stages.map { outline.commands[$0.commands] }
    // A printer is done at once. It excuses only SIGPIPE, so that the result of `false | true` isn't left to chance.
    let isPrinter = programs.map { $0.allSatisfy { Self.printers.contains($0.name) } }
    let peeks = isStored && pipeline.hasFallback && directory != nil
    for (index, stage) in pipeline.stages.enumerated() {
      let isLast = index == paths.count - 1
      let own = Self.ownCommands(of: programs[index])
      let deciding = own.filter { !Self.printers.contains($0.name) && $0.name != "read" && $0.name != "" }
      let name = Self.shownName(of: own.map(\.decidingName))
      var allowed = isJob ? ["\(128 + SIGTERM)"] : []  // Scripts stop their own servers with `!kill`.
      if pipeline.isInBackground || isJob { allowed.append("background") }
      if isCondition { allowed += ["condition"] + (own.last?.answersWithOne == true ? ["strict"] : []) }
      if !isLast, isPrinter[index + 1] { allowed.append("\(128 + SIGPIPE)") }
      if !isLast, !deciding.isEmpty, deciding.allSatisfy(\.isPredicate) {
        let mayNotStart = own.contains { !$0.redirections.isEmpty || $0.words.contains { $0.text.contains("${") } }
        allowed.append(mayNotStart ? ask(deciding, writingTo: quoted[index]) : "1")
        if !pipeline.isHandled { predicateFiles.append((paths[index] + ".false", name)) }
      }
      // `2>/dev/null` says that the user expects a failure. The incomplete output must still not be stored,
      // but a fallback after `||` must not be appended to it either.
      let isExcused =
        outline.testsPredicate(pipeline) || (stage.isSilenced && ((!isStored && !isCondition) || pipeline.isHandled))
      let output = isLast || isExcused ? "''" : quoted[index]
      let input = index == 0 || isPrinter[index] ? "''" : quoted[index - 1]
      let arguments = "\(input) \(output) '\(allowed.joined(separator: " "))' '\(pipeline.isHandled ? "" : name)'"
      let end =
        if !isLast {
          "}"
        } else if peeks {
          "echo \"$?\" >|\(quoted[index]).status; } | etch_peek \(quoted[index]); etch_settle \(quoted[index]) \(pipes); }"
        } else {
          "}; etch_finish \"$?\" \(pipes); }"
        }
      let begin = index == 0 ? " { etch_begin \(pipes);" : ""
      insertions[stage.range.lowerBound] = begin + " { ( etch_resume && :; "
      insertions[stage.range.upperBound] = " ); etch_end \"$?\" \(arguments); \(end) "
    }
  }

  /// Makes the predicates record their status. Returns the entry for ALLOWED that excuses their "no".
  private mutating func ask(_ predicates: [SystemCommand], writingTo file: String) -> String {
    for predicate in predicates {
      guard let name = predicate.call.first?.range else { continue }
      // A function can't run this keyword, so note that it has begun. dash would run the text after the `||`.
      if predicate.name == "[[", inBash {
        predicatePrefixes[name.upperBound, default: ""] += " \"$(etch_note \(file) 1)\" || "
      } else {
        // The substitution runs before the redirections, and replaces the answer of an earlier predicate.
        let reset = predicate.redirections.isEmpty ? "" : "$(etch_note \(file) 0)"
        predicatePrefixes[name.lowerBound, default: ""] += "etch_ask \(file)\(reset) "
      }
    }
    return "asked=1"
  }

  /// The name of a predicate before the last program that had status 1. Needs the line's files.
  package var predicateWithoutMatch: String? {
    predicateFiles.first { directory == nil || access($0.path, F_OK) == 0 }?.name
  }

  /// Call this when the line has ended.
  package func removeFiles() {
    guard let directory else { return }
    // After a failure has ended the line, each remaining stage may still create a file.
    for _ in 0...files.count {
      for file in files {
        for suffix in ["", ".answer", ".false", ".failed", ".status"] { unlink(file + suffix) }
      }
      if rmdir(directory) == 0 { return }
    }
  }

  /// The programs that decide a stage's status, without those that compute their arguments.
  private static func ownCommands(of commands: ArraySlice<SystemCommand>) -> [SystemCommand] {
    let depth = commands.map(\.substitutionDepth).min()
    let outermost = commands.filter { $0.substitutionDepth == depth }
    // An assignment has no name, and takes its status from its substitution.
    return outermost.contains { $0.name.isEmpty } ? Array(commands) : outermost
  }

  /// A name that is safe within quotes. The arguments are left out, because they may contain a password.
  private static func shownName(of names: [String]) -> String {
    let isPlain = names.count == 1 && names[0].utf8.allSatisfy { Word.isNameCharacter($0) || ".+-[".utf8.contains($0) }
    return isPlain && !names[0].isEmpty ? names[0] : "a command"
  }
}
