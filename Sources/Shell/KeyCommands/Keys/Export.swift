import DiskIO
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  private static let format = Flag.choice(
    "format", default: ExportFormat.ndjson,
    "only ndjson keeps leases; json and yaml are maps, and a folder has a file for each key")
  private static let nests = Flag.bool("nested", "write a map for each directory; --depth and --spread-lists do so too")
  private static let prunes = Flag.bool(
    "prune", "delete the folder's files that have the prefix and are not among the keys")
  private static let allowsEmpty = Flag.bool(
    "allow-empty", "replace a file by no keys, or let --prune delete all files of a folder")

  package static let export = Command(
    "export", group: .keys, summary: "Writes all keys with a prefix to a file, for import",
    parameters: [Parameter("prefix", .key), Parameter("file", .file, optional: true)],
    flags: Flag.list(format, KeyFileFlags.strip, nests) + KeyFileFlags.ofMaps
      + Flag.list(prunes, allowsEmpty, Confirmation.yes),
    details: """
      Writes one line of JSON per key, as `get --prefix -w ndjson` does, all at one revision. A line before the first
      key of each lease records its time to live. Without a file, or with -, prints the lines. The file gets its name
      only when it is complete; pipes and devices get the lines as they come. An export of no keys doesn't
      replace a file that has some.

      --format json and --format yaml write a map for people to edit. Only YAML can hold values that are not text.

      An import with the same --depth and --spread-lists, and with --into for --strip, gives the keys back, apart
      from the spacing and escapes of JSON values. Keys for which it would not are refused. A file that is replaced keeps
      its owner and mode; only the owner can read a new one. See `help files`.

        export /app/ config --format folder --strip /app --prune
      """,
    examples: ["put /app/port 8080", "export /app/ backup.ndjson", "export ''", "export /app/ --format yaml"],
    effects: [.readsKeys, .backsUp, .writesFiles],
    except: { .writesFiles.when($0.words.count < 2 || ["-", "/dev/stdout"].contains($0.words[1].text)) },
    checkForm: { _ = try form(of: $0) }
  ) { invocation in
    // A signal must not leave a partial export that looks complete.
    try await invocation.accountingForSignals { try await runExport(invocation) }
  }

  private static func runExport(_ invocation: Invocation) async throws {
    let form = try form(of: invocation)
    var pages = ExportedPages(
      of: Data(invocation.words[0].bytes), on: invocation.etcd, at: invocation.viewpoint.revision,
      as: form, expectsKeys: !invocation[allowsEmpty], warn: invocation.warn)
    let name = invocation.words.count > 1 ? invocation.words[1].text : "-"
    func refuseEmptying(_ path: String?, unless hasKeys: Bool) throws {
      guard let path, !hasKeys, !invocation[allowsEmpty], hasContent(path) else { return }
      throw ShellError(
        "\(Quoting.shown(Array(path.utf8))) has content, and this export has no keys",
        cause: "the file is left as it is",
        remedy: "check the prefix; --allow-empty empties the file", at: invocation.words[0])
    }
    func report(_ count: Int) {
      invocation.report(
        "\(keyCount(count)) exported at revision \(pages.revision)",
        ["keys": .count(count), "revision": .count(pages.revision)])
    }
    if form.format == .folder {
      let keys = try await pages.allKeys()
      let folder = KeyFolder(name)
      let files = try folder.files(beside: keys, within: invocation.words[0].data.dropFirst(form.renaming.strip.count))
      try await confirmDeletion(of: files, invocation)
      try folder.write(keys, removing: files.others)
      if !files.others.isEmpty { invocation.console.writeErrorLine("deleted files: \(files.sample.listed)") }
      return report(keys.count)
    }
    // Other processes may write to the same standard output, so it must not be replaced by a new file.
    if name == "-" || name == "/dev/stdout" {
      return try await pages.stream(marksTruncation: invocation.audience != .person) { lines, total in
        try refuseEmptying(invocation.console.replacedFile, unless: total > 0)
        invocation.console.write(lines)
      }
    }
    if let device = try await OutputDevice(name) {
      defer { device.close() }
      return try await pages.stream(marksTruncation: true) { lines, _ in try await device.write(lines) }
    }
    if PeekedFile.isFolder(name) {
      throw ShellError(
        "\(invocation.words[1].shown) is a folder", remedy: "--format folder writes a file for each key there",
        status: ExitStatus.io, at: invocation.words[1])
    }
    let path = withoutLinks(name)
    let disk = PosixDisk()
    var bar: ProgressBar?
    defer { bar?.end() }
    do {
      let file = try disk.open(path + ".part", .create)
      defer { file.close() }
      var size = 0
      var count = 0
      while let page = try await pages.next() {
        try refuseEmptying(path, unless: pages.total > 0)
        try file.write(page.lines, at: size)
        size += page.lines.count
        count += page.count
        if bar == nil { bar = ProgressBar(on: invocation.console, total: pages.total) }
        bar?.advance(by: page.count)
      }
      try file.sync()
      copyAccessRights(from: path, to: path + ".part")
      try disk.rename(path + ".part", to: path)
      try disk.syncDirectory(PosixDisk.folder(of: path))
      report(count)
      if !invocation.isGiven(format),
        let meant = ["yaml": "yaml", "yml": "yaml", "env": "env"][KeyFileFormat.ending(of: name)]
      {
        invocation.warn(
          "the file has lines of JSON; --format \(meant) writes \(meant == "env" ? "NAME=VALUE" : "YAML")")
      }
    } catch {
      // Removes the incomplete file. If that fails, the first error matters more.
      try? disk.remove(path + ".part")
      if let error = error as? DiskError { throw ShellError(error) }
      throw error
    }
  }

  /// Decides on the files of a folder that are not among the keys. `undo` can't bring them back.
  private static func confirmDeletion(of files: KeyFolder.Files, _ invocation: Invocation) async throws {
    if files.others.isEmpty { return }
    let folder = invocation.words[1]
    let names = files.sample.listed
    guard invocation[prunes] else {
      throw ShellError(
        "\(folder.shown) has files that are not among the keys: \(names)",
        cause: "an import would take them for keys; nothing was written",
        remedy: "choose an empty folder, or add --prune to delete these files", at: folder)
    }
    guard files.hasKeys || invocation[allowsEmpty] else {
      throw ShellError(
        "\(folder.shown) has none of the keys, so --prune would delete every file: \(names)",
        cause: "nothing was written",
        remedy: "check the folder and the prefix; if this is meant, add --allow-empty", at: folder)
    }
    try await invocation.confirm("delete the files \(names) in \(folder.shown)?")
  }

  private static func form(of invocation: Invocation) throws(ShellError) -> ExportForm {
    let chosen = invocation[format]
    let layout = try invocation.mapLayout
    let isNested = invocation[nests] || layout != MapLayout()
    if isNested, chosen != .json, chosen != .yaml {
      throw .badArguments(
        "--nested, --depth and --spread-lists are for maps", remedy: "add --format yaml or --format json")
    }
    if invocation[prunes], chosen != .folder {
      throw .badArguments("--prune is for --format folder", at: invocation.word(of: prunes))
    }
    if chosen == .folder, invocation.words.count < 2 || ["", "-"].contains(invocation.words[1].text) {
      throw .badArguments("--format folder needs the name of a folder", at: invocation.word(of: format))
    }
    return ExportForm(
      format: chosen, nesting: isNested ? layout : nil,
      renaming: Renaming(strip: invocation[KeyFileFlags.strip], into: Data()))
  }
}
