import DiskIO
import Documents
import Essentials
import EtcdAPI
import Keyspace
import Platform
import ShellInput
import ShellLanguage

/// A local directory with one file per key. Hidden files, such as git's, are not keys.
///
///     file              content       key        value
///     config/db/port    "5432\n"      db/port    5432
///     config/cert       "a\nb\n"      cert       the same bytes
///
/// Editors end files with a newline, so export adds one to a single-line value, and import removes it.
package struct KeyFolder {
  package let path: String
  private let disk = PosixDisk()

  private static let slash = DirectoryPath.separator
  private static var newline: UInt8 { UInt8(ascii: "\n") }
  private static var carriageReturn: UInt8 { UInt8(ascii: "\r") }
  /// Larger files are refused. This is the highest `--max-request-bytes` that etcd accepts without a warning.
  private static let fileSizeMax = 10 << 20
  /// A marker file that exists while an export is writing, and is left behind if the export fails.
  private static let unfinishedMark = ".etch.unfinished"
  /// Linux's and macOS's `NAME_MAX`.
  private static let nameSizeMax = 255
  private static let leftoverSuffixes = ["~", ".orig", ".bak", "Thumbs.db", "desktop.ini"]
  private static let conflictMarker = Array("<<<<<<< ".utf8)

  package init(_ path: String) { self.path = path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path }

  /// True for a member's data directory and for its `member` subdirectory.
  package var isDataDirectory: Bool {
    ["/member", ""].contains { subdirectory in
      let member = path + subdirectory
      if let files = try? disk.list("\(member)/wal"), files.contains(where: { $0.hasSuffix(".wal") }) { return true }
      guard let head = try? disk.open("\(member)/snap/db", .read).read(20, at: 0) else { return false }
      return ForeignFile.isDatabase(head: head)
    }
  }

  /// True for one line of UTF-8 text that is followed only by line ends, and doesn't end in a carriage return.
  private static func isOneLine(_ bytes: some BidirectionalCollection<UInt8>) -> Bool {
    let line = bytes.prefix { $0 >= 0x20 || $0 == UInt8(ascii: "\t") }
    return bytes[line.endIndex...].allSatisfy { $0 == newline || $0 == carriageReturn } && bytes.last != carriageReturn
      && String(validating: line, as: UTF8.self) != nil
  }

  private func refusal(_ name: String, _ flaw: String, remedy: String) -> ShellError {
    let file = Quoting.quoted("\(path)/\(name)".utf8)
    return ShellError(
      "\(file) \(flaw)", remedy: remedy, status: ExitStatus.invalidInput)
  }

  // MARK: Listing

  private struct Listing {
    /// Paths relative to the folder.
    var files: [String] = []
    var hidden: [String] = []
    var emptyDirectories: [String] = []
  }

  /// Lists the folder recursively. Symbolic links are errors, unless `followsLinks` is true and they stay within the
  /// folder, as in a Kubernetes volume.
  private func listing(followsLinks: Bool) throws -> Listing {
    var listing = Listing()
    let root = PosixDisk.resolvingSymlinks(path)
    func add(_ directory: String, within parents: [String]) throws {  // `parents` serves to detect link loops.
      try Task.checkCancellation()
      let entries = try disk.entries(in: "\(path)/\(directory)")
      if entries.isEmpty, !directory.isEmpty { listing.emptyDirectories.append(directory) }
      for (entry, isKnownFile) in entries {
        let name = directory + entry
        if entry.utf8.first == UInt8(ascii: ".") {
          listing.hidden.append(name)
          continue
        }
        if isKnownFile {
          listing.files.append(name)
          continue
        }
        var status = stat()
        var realPath = "\(parents[parents.count - 1])/\(entry)"
        guard lstat("\(path)/\(name)", &status) == 0 else { throw DiskError(.open, "\(path)/\(name)", errno: errno) }
        if status.st_mode & S_IFMT == S_IFLNK {
          guard followsLinks else {
            throw refusal(
              name, "is a symbolic link",
              remedy: "remove the symbolic link, or export to another directory")
          }
          realPath = PosixDisk.resolvingSymlinks(realPath)
          guard stat(realPath, &status) == 0, realPath.utf8.starts(with: "\(root)/".utf8), !parents.contains(realPath)
          else {
            throw refusal(
              name, "is a symbolic link that is broken, forms a loop or points outside the directory",
              remedy: "replace the link with a copy of its target")
          }
        }
        switch status.st_mode & S_IFMT {
        case S_IFDIR: try add(name + "/", within: parents + [realPath])
        case S_IFREG: listing.files.append(name)
        default:
          throw refusal(
            name, "is not a regular file or a directory",
            remedy: "move the file out of the directory")
        }
      }
    }
    try add("", within: [root])
    return listing
  }

  // MARK: Reading

  /// Reads all files as keys, whose names are prefixed with `directory`.
  package func keys(in directory: Data, warn: WarningHandler, note: NoteHandler) throws -> InMemoryKeys {
    do {
      let listing = try listing(followsLinks: true)
      if let mark = listing.hidden.first(where: { $0.hasSuffix(Self.unfinishedMark) }) {
        throw refusal(
          mark, "was left behind by an unfinished export",
          remedy: "run the export again, because files may be missing or out of date")
      }
      if let name = listing.files.first(where: { name in Self.leftoverSuffixes.contains { name.hasSuffix($0) } }) {
        try warn("\(Quoting.quoted(name.utf8)) in \(path) looks like a backup or system file, but is treated as a key")
      }
      // Warn of an empty directory, because in a Git checkout it is usually a submodule whose files are missing.
      if let name = listing.emptyDirectories.first {
        try warn("the subdirectory \(Quoting.quoted(name.utf8)) in \(path) is empty")
      }
      var hidden = ChangeSet.Sample()
      let expectedName = /(^|\/)\.(git[a-z]*|keep|DS_Store|\..*)$/  // Includes Kubernetes' `..data`.
      for name in listing.hidden where name != FolderLock.fileName && !name.contains(expectedName) {
        hidden.add(Data(name.utf8))
      }
      if hidden.count > 0 { note("hidden files in \(path) are ignored: \(hidden.listed)") }
      var withBOMOrCRLF = ChangeSet.Sample()
      var withBlankLastLine = ChangeSet.Sample()
      var meter = InputMeter(path, limit: .database)
      let prefix = Array(directory)
      let keys = try listing.files.map { name in
        try Task.checkCancellation()
        let value = try value(in: name)
        let kv = KeyValue(Data(prefix + name.utf8), Data(value))
        try meter.addItem(bytes: value.count)
        if Self.hasConflictMarker(value) {
          throw refusal(
            name, "contains a Git conflict marker",
            remedy: "resolve the merge conflict; to store such a text on purpose, use `put KEY < FILE`")
        }
        if Self.hasBOMOrCRLF(value) { withBOMOrCRLF.add(kv.key) }
        if value.last == Self.newline, Self.isOneLine(value) { withBlankLastLine.add(kv.key) }
        if let warning = KeyFile.warning(ofSizeOf: kv, in: path) { try warn(warning) }
        return kv
      }
      if withBOMOrCRLF.count > 0 {
        note(
          """
          files in \(path) have a byte order mark or Windows line endings, which are kept in the values: \
          \(withBOMOrCRLF.listed)
          """
        )
      }
      if withBlankLastLine.count > 0 {
        note("files in \(path) end in a blank line, so their values end in a newline: \(withBlankLastLine.listed)")
      }
      let submodules = listing.emptyDirectories.filter { GitSubmodule.isDeclared(at: "\(path)/\($0)") }
      return InMemoryKeys(
        keys, skipped: listing.hidden.map { directory + "\($0)/".utf8 },
        missingSubmodules: submodules.map { directory + $0.utf8 })
    } catch let error as DiskError {
      throw ShellError(error.description, status: ExitStatus.io)
    }
  }

  private static func hasConflictMarker(_ value: [UInt8]) -> Bool {
    value.split(separator: newline).contains { $0.starts(with: conflictMarker) }
  }

  private static func hasBOMOrCRLF(_ value: [UInt8]) -> Bool {
    if TextFile.isUTF16(value) || TextFile.withoutMark(value[...]).count < value.count { return true }
    guard let lineEnd = value.firstIndex(of: UInt8(ascii: "\n")) else { return false }
    return value[..<lineEnd].last == UInt8(ascii: "\r") && !value.contains(0)  // A zero byte means binary data.
  }

  private func value(in name: String) throws -> [UInt8] {
    let file = try disk.open("\(path)/\(name)", .read)
    defer { file.close() }
    let size = try file.size()
    var bytes = try file.read(min(size, Self.fileSizeMax), at: 0)
    if ForeignFile.isDatabase(head: bytes) {
      throw refusal(
        name, "is an etcd database",
        remedy: "to read the database, pass the snapshot file or its data directory; otherwise move the file elsewhere")
    }
    guard size <= Self.fileSizeMax else {
      throw refusal(
        name, "is too large for an etcd value (\(size) bytes)",
        remedy: "move the file out of the directory")
    }
    if bytes.last == Self.newline, Self.isOneLine(bytes) {
      bytes.removeLast(bytes.suffix(2) == [Self.carriageReturn, Self.newline] ? 2 : 1)
    }
    return bytes
  }

  /// True if the key's file already has the key's value.
  package func contains(_ kv: KeyValue) -> Bool {
    (try? value(in: String(decoding: kv.key, as: UTF8.self))) == Array(kv.value)
  }

  // MARK: Writing

  /// The files in the folder, apart from hidden ones.
  package struct Files {
    /// The files that match no exported key, but that an import would read as keys.
    package var others: [String]
    /// The files that correspond to an exported key.
    package var matching: [String]

    package var sample: ChangeSet.Sample { others.reduce(into: ChangeSet.Sample()) { $0.add(Data($1.utf8)) } }
  }

  /// Throws unless each key can be a file that `import` accepts.
  package static func check(_ keys: [KeyValue]) throws(ShellError) {
    let names = Set(keys.map { Array($0.key) })
    for kv in keys {
      try checkName(Array(kv.key), among: names)
      guard hasConflictMarker(Array(kv.value)) else { continue }
      throw ShellError(
        "the value of \(Quoting.quoted(kv.key)) contains a Git conflict marker",
        cause: "`import` would reject its file as an unfinished merge",
        remedy: "correct the value, or export with --format yaml")
    }
  }

  /// Finds the existing files whose names begin with `prefix`, and divides them by whether they belong to a key.
  package func files(beside keys: [KeyValue], within prefix: Data) throws -> Files {
    let names = Set(keys.map { Array($0.key) })
    let present =
      try disk.exists(path) ? try listing(followsLinks: false).files.filter { $0.utf8.starts(with: prefix) } : []
    return Files(
      others: present.filter { !names.contains(Array($0.utf8)) },
      matching: present.filter { names.contains(Array($0.utf8)) })
  }

  /// Makes the folder's files match the keys, and skips unchanged files. Call ``check(_:)`` first.
  package func write(_ keys: [KeyValue], over files: Files) throws {
    do {
      let rights = commonRights(of: files.matching)
      let mark = "\(path)/\(Self.unfinishedMark)"
      try createAnew(mark).close()
      for name in files.others { try remove(name) }
      for kv in keys { try write(kv, rightsIfNew: rights) }
      // Check that every key has its file, because some file systems ignore case or normalize accents.
      let found = try listing(followsLinks: false).files.map { Array($0.utf8) }
      if let lost = Set(keys.map { Array($0.key) }).subtracting(found).min(by: { $0.lexicographicallyPrecedes($1) }) {
        throw Self.invalidFileName(
          lost, cause: "the file system changed the name; some file systems ignore case or normalize accents")
      }
      try disk.remove(mark)
    } catch let error as DiskError {
      throw ShellError(
        error.description,
        cause: "the exported directory may be incomplete and can't be imported until an export succeeds",
        remedy: error.remedy, status: ExitStatus.io)
    }
  }

  /// The rights that all these files share, for new files to inherit. Nil if they differ, as some keys may be secret.
  private func commonRights(of names: [String]) -> AccessRights? {
    let distinct = Set(
      names.compactMap { name in
        var rights = AccessRights(of: "\(path)/\(name)")
        rights?.mode &= 0o666
        return rights
      })
    return distinct.count == 1 ? distinct.first : nil
  }

  private func write(_ kv: KeyValue, rightsIfNew rights: AccessRights?) throws {
    try Task.checkCancellation()
    if contains(kv) { return }
    let target = "\(path)/\(String(decoding: kv.key, as: UTF8.self))"
    try createDirectory(PosixDisk.folder(of: target), forFilesWith: rights)
    if PeekedFile.isDirectory(target) { try disk.remove(target) }
    let file = try AtomicFile(target, rightsIfNew: rights)
    try file.append(Array(kv.value) + (Self.isOneLine(kv.value) ? [Self.newline] : []))
    try file.commit(isDurable: false)
  }

  private func createDirectory(_ directory: String, forFilesWith rights: AccessRights?) throws(DiskError) {
    if directory == path || PeekedFile.isDirectory(directory) { return }
    try createDirectory(PosixDisk.folder(of: directory), forFilesWith: rights)
    try disk.createDirectory(directory)
    rights?.apply(toDirectory: directory)
  }

  /// Creates an empty file. Any existing one is removed first, so that a symbolic link is not followed.
  private func createAnew(_ file: String) throws(DiskError) -> any DiskFile {
    try? disk.remove(file)
    return try disk.open(file, .create)
  }

  /// Removes a file, and the folders that become empty.
  private func remove(_ name: String) throws(DiskError) {
    try disk.remove("\(path)/\(name)")
    var folder = PosixDisk.folder(of: name)
    while folder != ".", (try? disk.remove("\(path)/\(folder)")) != nil { folder = PosixDisk.folder(of: folder) }
  }

  private static func checkName(_ name: [UInt8], among names: Set<[UInt8]>) throws(ShellError) {
    let parts = name.split(separator: slash, omittingEmptySubsequences: false)
    if name.first == slash, parts.count > 1, !parts[1].isEmpty {
      throw invalidFileName(
        name, cause: "the key begins with a slash",
        remedy: "use --strip to remove the leading directory from the key names")
    }
    if parts.contains(where: \.isEmpty) {
      throw invalidFileName(name, cause: "the key ends with a slash or contains two slashes in a row")
    }
    if parts.contains(where: { $0.first == UInt8(ascii: ".") }) {
      throw invalidFileName(
        name, cause: "part of the key starts with a dot, so its file would be hidden or outside the directory")
    }
    if name.contains(0) || String(validating: name, as: UTF8.self) == nil {
      throw invalidFileName(name, cause: "the key contains a zero byte or is not valid UTF-8")
    }
    if parts.contains(where: { $0.count > nameSizeMax }) {
      throw invalidFileName(name, cause: "a path segment of the key is longer than \(nameSizeMax) bytes")
    }
    for part in parts.dropLast() where names.contains(Array(name[..<part.endIndex])) {
      throw invalidFileName(
        Array(name[..<part.endIndex]), cause: "the key is also a directory that contains other keys")
    }
  }

  private static func invalidFileName(
    _ name: [UInt8], cause: String, remedy: String = "export with --format yaml, which supports any key name"
  ) -> ShellError {
    ShellError(
      "the key \(Quoting.shown(name)) cannot be used as a file name", cause: cause, remedy: remedy)
  }
}

extension ChangeSet.Sample {
  /// The first keys on one line, and the number of the others.
  package var listed: String {
    first.map { Quoting.quoted($0) }.joined(separator: " ")
      + (count > first.count ? " … and \(count - first.count) more" : "")
  }
}
