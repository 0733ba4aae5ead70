import DiskIO
import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// Runs `export --format folder`, and checks its deletions carefully, because `undo` can't restore files.
struct FolderExport {
  private let invocation: Invocation
  private let destination: Word
  private let folder: KeyFolder
  private let limit: DeletionLimit

  init(_ invocation: Invocation, limit: DeletionLimit) throws(ShellError) {
    self.invocation = invocation
    destination = invocation.words[1]
    folder = KeyFolder(destination.text)
    self.limit = limit
    if invocation[KeyFileFlags.prunes], destination.endsInEmptyVariable(asPrefix: false) {
      throw .badArguments(
        "a variable is empty, so --prune could delete more files than intended",
        remedy: "check the `let` command or -v flag that sets the variable", at: destination)
    }
  }

  /// Writes one file per key. With `--prune`, also deletes the files under `prefix` that correspond to no key.
  func run(_ keys: [KeyValue], within prefix: Data) async throws {
    try KeyFolder.check(keys)
    if invocation[DryRun.flag] { return try preview(keys, within: prefix) }
    try PosixDisk().createDirectory(folder.path)
    let lock = try await FolderLock(folder.path) {
      invocation.console.writeErrorLine("waiting for another export to \(destination.shown) to finish")
    }
    defer { lock.release() }
    let files = try folder.files(beside: keys, within: prefix)
    // Check every path first, because the destination may contain a data directory, which must not be changed.
    let protectedFiles = invocation.session.node.protectedFiles
    for name in keys.map({ String(decoding: $0.key, as: UTF8.self) }) + files.others {
      let path = "\(folder.path)/\(name)"
      try protectedFiles.checkWrite(to: path)
      guard try RunningLoop.current?.claim(.file(path)) == false else { continue }
      throw ShellError.badArguments(
        "export would replace or delete \(Quoting.quoted(path.utf8)), which an earlier item has written",
        remedy: "strip less of the names, so that each item has its own subdirectory", at: destination)
    }
    try checkDeletion(of: files)
    if !files.others.isEmpty {
      try await invocation.confirm("delete the files \(files.sample.listed) in \(destination.shown)?")
    }
    try folder.write(keys, over: files)
    if !files.others.isEmpty { invocation.console.writeErrorLine("deleted files: \(files.sample.listed)") }
  }

  private func preview(_ keys: [KeyValue], within prefix: Data) throws {
    let files = try folder.files(beside: keys, within: prefix)
    let existing = Set(files.matching)
    for kv in keys where !folder.contains(kv) {
      try Task.checkCancellation()
      let name = String(decoding: kv.key, as: UTF8.self)
      invocation.preview(existing.contains(name) ? .overwrite : .create, ofFile: "\(folder.path)/\(name)")
    }
    if invocation[KeyFileFlags.prunes] {
      for name in files.others { invocation.preview(.delete, ofFile: "\(folder.path)/\(name)") }
    }
    try checkDeletion(of: files)
  }

  /// Throws if the folder has files without a key (`files.others`), unless `--prune` can safely delete them.
  private func checkDeletion(of files: KeyFolder.Files) throws(ShellError) {
    if files.others.isEmpty { return }
    let names = files.sample.listed
    let shown = destination.shown
    guard invocation[KeyFileFlags.prunes] else {
      throw ShellError(
        "\(shown) contains files that do not correspond to an exported key: \(names)",
        cause: "a later import would treat these files as keys, so nothing was written",
        remedy: "choose an empty directory, or add --prune to delete these files", at: destination)
    }
    let allowsEmpty = invocation[KeyFileFlags.allowsEmpty]
    if files.matching.isEmpty, !allowsEmpty {
      throw ShellError(
        "no file in \(shown) corresponds to an exported key, so --prune would delete every file: \(names)",
        remedy: "check the local directory and the prefix, or add --allow-empty to delete the files anyway",
        at: destination)
    }
    if !allowsEmpty, !invocation.asksForConfirmation, let intended = intendedSubdirectory(among: files) {
      throw .badArguments(
        "--prune would delete most files in \(shown), including an earlier export in \(Quoting.quoted(intended.utf8))",
        cause: "the path ends with a slash, so a variable after the slash may be unset, as in ./$DIR",
        remedy: "check the local directory; if it is correct, remove the trailing slash", at: destination)
    }
    try limit.check(files.sample, of: files.matching.count + files.others.count, noun: "file", for: invocation)
  }

  /// Guesses the subdirectory that was meant by `./$DIR` with an unset variable. Returns nil unless the destination
  /// ends in a slash, most files would be deleted, and a subdirectory has the same file names as those that are kept.
  private func intendedSubdirectory(among files: KeyFolder.Files) -> String? {
    guard destination.text.hasSuffix("/"), files.others.count > files.matching.count, let first = files.matching.first
    else { return nil }
    let others = Set(files.others)
    let candidates = files.others.filter { $0.hasSuffix("/\(first)") }.map { String($0.dropLast(first.count)) }
    return candidates.first { directory in files.matching.allSatisfy { others.contains(directory + $0) } }
  }
}
