import DiskIO
import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import Platform
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  fileprivate static let format = Flag.choice(
    "format", default: ExportFormat.ndjson,
    "the output format: json and yaml write a map, folder writes one file per key, and only ndjson preserves leases")
  fileprivate static let nests = Flag.bool(
    "nested", "write each directory as a nested JSON or YAML map (implied by --depth and --spread-lists)")
  fileprivate static let prunes = Flag.bool(
    "prune", "with --format folder, delete the files of keys that no longer exist under the prefix")
  private static let allowsEmpty = Flag.bool(
    "allow-empty", "accept an export without keys, and allow --prune to delete every existing file")

  package static let export = Command(
    "export", group: .keys, summary: "Exports all keys with a prefix to a file",
    parameters: [.prefix(), Parameter("file", .file, optional: true)],
    flags: Flag.list(
      format, KeyFileFlags.strip, nests,
      Flag.integer(
        "depth",
        """
        nest maps at most this many levels deep; at the deepest level, write JSON values as maps and lists \
        instead of strings
        """),
      Flag.bool("spread-lists", "write the keys NAME/0, NAME/1 and so on as a JSON or YAML list"), prunes, allowsEmpty,
      DeletionLimit.flag,
      DryRun.described(
        "list the files that would be created (+), overwritten (~) or deleted (-), without changing them"),
      Confirmation.yes),
    details: """
      Saves the keys, all read at the same revision, in a form that `import` can read. If the file is omitted or is -,
      the keys go to standard output. The default format has one line of JSON per key, like `get --prefix -w ndjson`,
      and also records the TTL of each lease.

      Use --format json or --format yaml to write a map that is easy to edit. YAML can hold binary values, but JSON
      cannot. Use --format folder to write one file per key:

        export /app/ config --format folder --strip /app --prune --max-delete 10

      To restore exported keys, run `import` with the same --depth and --spread-lists flags. If you exported with
      `--strip /app`, import with `--into /app`. The values are restored exactly, apart from spacing and escapes
      inside JSON. If the format cannot represent a key, the export fails.

      A file is replaced only when the export is complete, and keeps its owner and permissions. A new file is readable
      only by its owner. If the destination is a pipe or a device, etch writes the keys as it reads them.

      If no key is selected, the export fails unless you add --allow-empty. See `help files`.
      """,
    examples: ["put /app/port 8080", "export /app/ backup.ndjson", "export ''", "export /app/ --format yaml"],
    effects: [.readsKeys, .backsUp, .writesFiles],
    except: {
      .writesFiles.when($0.flags[DryRun.flag] || $0.words.count < 2 || ["-", "/dev/stdout"].contains($0.words[1].text))
    }, options: ExportOptions.self
  ) { options, invocation in
    do {
      // Catch signals, so that an interruption leaves no temporary file.
      try await invocation.cancellingOnSignal { try await runExport(options, invocation) }
    } catch let error as DiskError {
      throw ShellError(error)
    }
  }

  private static func runExport(_ options: ExportOptions, _ invocation: Invocation) async throws {
    // `ExportOptions` can't make this check, because patterns are resolved after the options are parsed.
    if invocation[prunes], !invocation.filter.isEmpty { throw ExportOptions.partialPruneError }
    let form = options.form
    Heap.keepFreedBuffers()  // Lets each page reuse the memory of the previous one.
    let name = invocation.words.count > 1 ? invocation.words[1].text : "-"
    noteMisleadingExtension(of: name, invocation)
    let prefix = invocation.prefix(at: 0)
    let revision = try await invocation.checkExclusions(in: KeyRange(prefix: prefix), at: invocation.viewpoint.revision)
    var pages = ExportedPages(
      of: prefix, invocation.filter, on: invocation.etcd, at: revision, as: form,
      expectsKeys: !invocation[allowsEmpty], warn: invocation.warn, note: invocation.note)
    // Stream to /dev/stdout instead of replacing the file behind it, which other processes may also be writing to.
    let isStandardOutput = name == "-" || name == "/dev/stdout"
    let isDryRun = invocation[DryRun.flag]
    var count = 0
    if form.format == .folder {
      let export = try FolderExport(invocation, limit: options.limit)
      let keys = try await pages.allKeys()
      try await export.run(keys, within: prefix.dropFirst(form.renaming.strip.count))
      count = keys.count
    } else if isStandardOutput, isDryRun {
      while let page = try await pages.next() { count += page.count }
    } else if isStandardOutput {
      pages.willExport = { invocation.willPrint($0) }  // Tracks the secrets in redirected output.
      return try await pages.stream(marksTruncation: !invocation.personReadsResults) { invocation.console.write($0) }
    } else if !isDryRun, let device = try await OutputDevice(name) {
      defer { device.close() }
      return try await pages.stream(marksTruncation: true, to: device.write)
    } else {
      count = try await write(&pages, toFile: invocation.words[1], invocation)
    }
    let fields: Record = ["keys": .count(count), "revision": .count(pages.revision)]
    if isDryRun {
      invocation.report(fields + ["dry run": .flag(true)]) {}
      invocation.console.writeErrorLine("this would export \(keyCount(count)) at revision \(pages.revision)")
    } else {
      invocation.report("\(keyCount(count)) exported at revision \(pages.revision)", fields)
    }
  }

  /// Replaces the file atomically, or only checks that it could in a dry run. Returns the number of keys.
  private static func write(_ pages: inout ExportedPages, toFile name: Word, _ invocation: Invocation) async throws
    -> Int
  {
    let path = name.text
    if PeekedFile.isDirectory(path) || path.hasSuffix("/") {
      throw ShellError(
        "\(name.shown) names a directory",
        remedy: "specify a file, or add --format folder to write one file per key into the directory",
        status: ExitStatus.io, at: name)
    }
    let file = invocation[DryRun.flag] ? nil : try AtomicFile(path)
    var count = 0
    while let page = try await pages.next() {
      try file?.append(page.lines)
      count += page.count
    }
    if let file {
      try file.commit()
    } else {
      try AtomicFile.checkDestination(path)
      invocation.previewWrite(ofFile: path)
    }
    return count
  }

  /// This is only a note, because `import` reads such a file correctly despite its extension.
  private static func noteMisleadingExtension(of name: String, _ invocation: Invocation) {
    guard !invocation.isGiven(format), ["json", "csv", "properties"].contains(KeyFileFormat.ending(of: name)) else {
      return
    }
    invocation.note("the file is written as lines of JSON; use --format json to write a single JSON document")
  }
}

private struct ExportOptions: CommandOptions {
  static let partialPruneError = ShellError.badArguments(
    "--prune cannot be combined with a pattern or --exclude", cause: "it would delete the files of the other keys")

  let form: ExportForm
  let limit: DeletionLimit

  init(_ arguments: some Arguments) throws {
    let chosen = arguments[Command.format]
    let layout = try arguments.mapLayout
    let isNested = arguments[Command.nests] || layout != MapLayout()  // --depth and --spread-lists imply it.
    if isNested, chosen != .json, chosen != .yaml {
      throw ShellError.badArguments(
        "--nested, --depth and --spread-lists apply only to JSON and YAML maps",
        remedy: "add --format yaml or --format json")
    }
    if arguments[Command.prunes], chosen != .folder {
      throw ShellError.badArguments("--prune requires --format folder", at: arguments.word(of: Command.prunes))
    }
    if chosen == .folder, arguments.words.count < 2 || ["", "-"].contains(arguments.words[1].text) {
      throw ShellError.badArguments(
        "--format folder needs the path of a local directory", at: arguments.word(of: Command.format))
    }
    if !arguments.isGiven(Command.format), let file = arguments.words.dropFirst().first,
      let implied = ["yaml": "yaml", "yml": "yaml", "env": "env"][KeyFileFormat.ending(of: file.text)]
    {
      throw ShellError.badArguments(
        "\(file.shown) would be written as lines of JSON, despite its name",
        remedy: "add --format \(implied), or --format ndjson for the default format", at: file)
    }
    limit = try DeletionLimit(arguments)
    if arguments[Command.prunes], arguments.hasExclusions { throw Self.partialPruneError }
    form = ExportForm(
      format: chosen, nesting: isNested ? layout : nil,
      renaming: Renaming(strip: arguments[KeyFileFlags.strip], into: Data()))
  }
}
