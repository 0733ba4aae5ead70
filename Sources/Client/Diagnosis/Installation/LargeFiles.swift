import GoText

/// What takes the space on the disk of a data directory.
struct LargeFiles: Sendable {
  private struct File {
    let bytes: Int64
    let path: String
  }

  /// etcd keeps five old WAL files by default, and more only until its next snapshot.
  private static let usualWALCount = 20

  private var own: [File] = []
  private var others: [File] = []

  /// Lists the files of over 4 MiB. Searches for a second at most, and the data directory first.
  init(near directory: String, run: HostInspection.Runner) async {
    let mountPoint = await run(["df", "-Pk", directory]).firstMatch(of: /% +(\/.*)\n?$/).map { String($0.1) }
    let search = ["-xdev", "-type", "f", "-size", "+8192", "-exec", "ls", "-isk", "{}", ";"]
    let listing = await run(["timeout", "1", "find", "-H", directory] + [mountPoint].compactMap(\.self) + search)
    var inodes: Set<Substring> = []  // The second search finds the first one's files again, maybe by another path.
    for line in listing.split(whereSeparator: \.isNewline) {
      guard let (_, inode, size, path) = line.wholeMatch(of: /\s*(\d+) +(\d+) (.+)/)?.output,
        let kibibytes = Int64(size), inodes.insert(inode).inserted
      else { continue }
      let file = File(bytes: kibibytes << 10, path: String(path))
      if path.contains(/\/([0-9a-f-]{16,33}\.(wal|snap|snap\.db)|snap\/db|[01]\.tmp)$/) {
        // Another member on this disk needs such files too.
        if path.hasPrefix(directory.hasSuffix("/") ? directory : directory + "/") { own.append(file) }
      } else if file.bytes > 4 << 20 {  // `find` goes by the length, which overstates a sparse file.
        others.append(file)
      }
    }
  }

  /// Clauses to append to a sentence about the disk, each after a semicolon; empty if nothing was found.
  var text: String {
    var text = own.isEmpty ? "" : "; the member's database and WAL take \(sizeText(own.reduce(0) { $0 + $1.bytes }))"
    let walCount = own.count { $0.path.hasSuffix(".wal") }
    if walCount > Self.usualWALCount { text += ", with \(walCount) WAL files (see --max-wals)" }
    let largest = others.sorted { $0.bytes > $1.bytes }.prefix(3).map { "\($0.path) (\(sizeText($0.bytes)))" }
    return largest.isEmpty ? text : "\(text); other large files there: \(largest.joined(separator: ", "))"
  }
}
