import Platform

/// Rewrites a line for the system shell so that it fails if a program in the middle of a pipeline fails.
///
/// `pipefail` is no substitute: not every `sh` has it, and it also fails for `grep` without a match and for `| head`.
struct PipelineCheck: Sendable {
  let text: String
  /// Holds a marker file for each "reader": a program such as `head` that may exit before it has read all its input.
  /// The reader's file is emptied when it exits.
  private let directory: String?
  private let markerFiles: Set<String>

  /// The shell functions that the rewritten line calls. They run in subshells, so they report a failure with SIGUSR1.
  ///
  /// - `etch_mark FILE` fills a marker file. It appends, because a shared file must never be empty in between.
  /// - `etch_read FILE COMMAND…` runs a reader, and empties its marker file before the pipe closes.
  /// - `etch_check STATUS NAME ALLOWED FILE` fails the line unless the status is allowed or 141 (SIGPIPE). Once the
  ///   reader has exited, it also accepts the broken-pipe statuses of Python (1, 120), curl (23) and xargs (123, 125).
  private static let functions = """
    trap 'exit 1' USR1; \
    etch_mark() { printf reading 2>/dev/null >>"$1" || true; }; \
    etch_read() { etch_file=$1; shift; etch_status=0; "$@" || etch_status=$?; \
    true 2>/dev/null >|"$etch_file" || true; return $etch_status; }; \
    etch_check() { etch_allowed="141 $3"; \
    if [ -n "$4" ] && [ ! -s "$4" ]; then etch_allowed="$etch_allowed 1 23 120 123 125"; fi; \
    case " $etch_allowed " in *" $1 "*) ;; \
    *) echo "$2 failed with status $1 inside a pipeline; to ignore the failure, write (PROGRAM || true)" >&2; \
    kill -USR1 $$;; esac; };
    """

  /// Turns `a | head` into `{ etch_mark FILE; a || etch_check $? 'a' '' FILE; } | etch_read FILE head`.
  init(_ line: String, checking commands: [Range<Int>], readerStarts: Set<Int>) {
    var bytes = Array(line.utf8)
    var directory: String?
    var markers: [Int: String] = [:]  // The path of each reader's marker file, by the reader's byte offset.
    var insertions: [Int: String] = [:]  // The text to insert, by byte offset.
    for range in commands {
      let command = String(decoding: bytes[range], as: UTF8.self)
      let rest = String(decoding: bytes[range.upperBound...], as: UTF8.self)
      var opening = " { "
      var marker = "''"
      // Look for a later command in the pipeline that may exit early: `head`, `grep -q` or `grep -m`.
      if let beforeReader = rest.prefixMatch(of: /[^;&]*?\|(?=\s*(?:head\b|grep -\w*[qm]))/)?.output {
        let reader = range.upperBound + beforeReader.utf8.count
        directory = directory ?? UnixSocket.makePrivateDirectory(prefix: "etch-pipeline")
        if let directory, readerStarts.contains(reader) { markers[reader] = "\(directory)/\(reader)" }
        // Without a marker file, use /dev/null. It is always empty, so the reader is assumed to have exited.
        marker = Self.quoted(markers[reader] ?? "/dev/null")
        opening += "etch_mark \(marker); "
      }
      let name = command.firstMatch(of: /[\w.\/-]+(?=[\s)]|$)/)?.output ?? "a program"  // For the message.
      let allowed = Self.noMatchStatuses(of: command, followedBy: rest)
      insertions[range.lowerBound, default: ""] += opening
      insertions[range.upperBound, default: ""] += " || etch_check $? '\(name)' '\(allowed)' \(marker); } "
    }
    for (reader, marker) in markers { insertions[reader, default: ""] += " etch_read \(Self.quoted(marker)) " }
    for (index, text) in insertions.sorted(by: { $0.key > $1.key }) { bytes.insert(contentsOf: text.utf8, at: index) }
    text = Self.functions + String(decoding: bytes, as: UTF8.self)
    self.directory = directory
    markerFiles = Set(markers.values)
  }

  /// Call this when the line has ended.
  func removeFiles() {
    for file in markerFiles { unlink(file) }
    if let directory { rmdir(directory) }
  }

  private static func quoted(_ path: String) -> String { "'" + path.replacing("'", with: #"'\''"#) + "'" }

  /// The exit statuses, separated by spaces, with which a command reports an empty result rather than a failure.
  private static func noMatchStatuses(of command: String, followedBy rest: String) -> String {
    // `ls PATTERN` exits with 1 or 2 if nothing matches, but an empty list is valid input for counting or looping.
    let listsPattern = command.contains(/^\s*ls\s.*[*?]/)
    if listsPattern, rest.contains(/^[^;&]*\|\s*(wc|xargs|while)\b/) { return "1 2" }
    // These programs exit with 1 for "no match" or "false", which xargs turns into 123. `$PROGRAM` may be one of them.
    let isPredicate = command.contains(
      /(^|[\s(\/])(\w*grep|rg|ag|ack|diff|cmp|test|\[|expr|which|command -v|jq -\w*e\w*)\s|^\s*"?\$/)
    return isPredicate ? "1 123" : ""
  }
}
