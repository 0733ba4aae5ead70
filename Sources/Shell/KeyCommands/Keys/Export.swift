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
    "the output format: json and yaml write a map, folder writes one file per key, and only ndjson preserves leases")
  private static let nests = Flag.bool(
    "nested", "write each directory as a nested JSON or YAML map (implied by --depth and --spread-lists)")
  private static let prunes = Flag.bool(
    "prune", "with --format folder, delete files under the prefix that no longer correspond to a key")
  private static let allowsEmpty = Flag.bool(
    "allow-empty", "allow an empty export to overwrite a file, and allow --prune to delete every existing file")

  package static let export = Command(
    "export", group: .keys, summary: "Exports all keys with a prefix to a file",
    parameters: [.prefix(), Parameter("file", .file, optional: true)],
    flags: Flag.list(
      format, KeyFileFlags.strip, nests,
      Flag.integer("depth", "nest key names at most this many levels deep, and expand JSON values at the last level"),
      Flag.bool("spread-lists", "write the keys NAME/0, NAME/1 and so on as a JSON or YAML list"), prunes, allowsEmpty,
      Confirmation.yes),
    details: """
      Saves the keys, all read at the same revision, in a form that `import` can read. If the file is omitted or is -,
      the keys go to standard output. The default format has one line of JSON per key, like `get --prefix -w ndjson`,
      and also records the TTL of each lease.

      Use --format json or --format yaml to write a map that is easy to edit. YAML can hold binary values, but JSON
      cannot. Use --format folder to write one file per key:

        export /app/ config --format folder --strip /app --prune

      To restore exported keys, run `import` with the same --depth and --spread-lists flags. If you exported with
      `--strip /app`, import with `--into /app`. The values are restored exactly, apart from spacing and escapes
      inside JSON. If the format cannot represent a key, the export fails.

      A file is replaced only when the export is complete, and keeps its owner and permissions. A new file is readable
      only by its owner. If the destination is a pipe or a device, etch writes each key as soon as it is read. An
      export that finds no keys does not overwrite a file that has content. See `help files`.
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
        plainly: "no keys were found, so \(Quoting.shown(Array(path.utf8))) was not overwritten",
        remedy: "check the prefix, or add --allow-empty to overwrite the file with an empty export",
        at: invocation.words[0])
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
        "\(invocation.words[1].shown) is a folder", plainly: "\(invocation.words[1].shown) is a directory",
        remedy: "specify a file, or add --format folder to write one file per key into the directory",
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
          """
          the file was written as lines of JSON; use --format \(meant) to write \
          \(meant == "env" ? "NAME=VALUE" : "YAML")
          """
        )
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
        plainly: "\(folder.shown) contains files that do not correspond to an exported key: \(names)",
        cause: "a later import would treat these files as keys, so nothing was written",
        remedy: "choose an empty directory, or add --prune to delete these files", at: folder)
    }
    guard files.hasKeys || invocation[allowsEmpty] else {
      throw ShellError(
        "\(folder.shown) has none of the keys, so --prune would delete every file: \(names)",
        plainly:
          "no file in \(folder.shown) corresponds to an exported key, so --prune would delete every file: \(names)",
        remedy: "check the local directory and the prefix, or add --allow-empty to delete the files anyway", at: folder)
    }
    try await invocation.confirm("delete the files \(names) in \(folder.shown)?")
  }

  private static func form(of invocation: Invocation) throws(ShellError) -> ExportForm {
    let chosen = invocation[format]
    let layout = try invocation.mapLayout
    let isNested = invocation[nests] || layout != MapLayout()
    if isNested, chosen != .json, chosen != .yaml {
      throw .badArguments(
        "--nested, --depth and --spread-lists apply only to JSON and YAML maps",
        remedy: "add --format yaml or --format json")
    }
    if invocation[prunes], chosen != .folder {
      throw .badArguments("--prune requires --format folder", at: invocation.word(of: prunes))
    }
    if chosen == .folder, invocation.words.count < 2 || ["", "-"].contains(invocation.words[1].text) {
      throw .badArguments("--format folder needs the path of a local directory", at: invocation.word(of: format))
    }
    return ExportForm(
      format: chosen, nesting: isNested ? layout : nil,
      renaming: Renaming(strip: invocation[KeyFileFlags.strip], into: Data()))
  }
}
