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
    "format", default: ExportFormat.ndjson, "json and yaml write a map of keys and values, without leases")
  private static let allowsEmpty = Flag.bool("allow-empty", "replace the file even if no key has the prefix")

  package static let export = Command(
    "export", group: .keys, summary: "Writes all keys with a prefix to a file, for import",
    parameters: [Parameter("prefix", .key), Parameter("file", .file, optional: true)],
    flags: [format, allowsEmpty],
    details: """
      Writes one line of JSON per key, as `get --prefix -w ndjson` does, all at one revision. A line before the first
      key of each lease records its time to live. Without a file, or with -, prints the lines. The file gets its name
      only when it is complete; pipes and devices get the lines as they come. An export of no keys doesn't
      replace a file that has some.

      --format json and --format yaml write a map for people to edit. Only YAML can hold values that are not text.
      """,
    examples: ["put /app/port 8080", "export /app/ backup.ndjson", "export ''", "export /app/ --format yaml"],
    effects: [.readsKeys, .backsUp, .writesFiles],
    except: { .writesFiles.when($0.words.count < 2 || ["-", "/dev/stdout"].contains($0.words[1].text)) }
  ) { invocation in
    var pages = ExportedPages(
      of: Data(invocation.words[0].bytes), on: invocation.etcd, at: invocation.viewpoint.revision,
      as: invocation[format], expectsKeys: !invocation[allowsEmpty]
    ) { invocation.console.writeErrorLine("warning: \($0)") }
    let name = invocation.words.count > 1 ? invocation.words[1].text : "-"
    func keep(_ path: String?, unless hasKeys: Bool) throws {
      guard let path, !hasKeys, !invocation[allowsEmpty], hasContent(path) else { return }
      throw ShellError(
        "\(Quoting.shown(Array(path.utf8))) has content, and this export has no keys",
        cause: "the file is left as it is",
        remedy: "check the prefix; --allow-empty empties the file", at: invocation.words[0])
    }
    // Other processes may write to the same standard output, so it must not be replaced by a new file.
    if name == "-" || name == "/dev/stdout" {
      return try await pages.stream(marksCut: invocation.audience != .person) { lines, total in
        try keep(invocation.console.replacedFile, unless: total > 0)
        invocation.console.write(lines)
      }
    }
    if let device = try await OutputDevice(name) {
      defer { device.close() }
      return try await pages.stream(marksCut: true) { lines, _ in try await device.write(lines) }
    }
    let path = withoutLinks(name)
    let disk = PosixDisk()
    var bar: ProgressBar?
    defer { bar?.end() }
    do {
      let file = try disk.open(path + ".part", .create)
      defer { file.close() }
      var (size, count) = (0, 0)
      while let page = try await pages.next() {
        try keep(path, unless: pages.total > 0)
        try file.write(page.lines, at: size)
        size += page.lines.count
        count += page.count
        if bar == nil { bar = ProgressBar(on: invocation.console, total: pages.total) }
        bar?.advance(by: page.count)
      }
      try file.sync()
      try disk.rename(path + ".part", to: path)
      try disk.syncDirectory(PosixDisk.folder(of: path))
      invocation.report(
        "\(keyCount(count)) exported at revision \(pages.revision)",
        ["keys": .count(count), "revision": .count(pages.revision)])
      if !invocation.isGiven(format), name.hasSuffix(".yaml") || name.hasSuffix(".yml") {
        invocation.console.writeErrorLine("warning: the file has lines of JSON; --format yaml writes YAML")
      }
    } catch {
      // Removes the incomplete file. If that fails, the first error matters more.
      try? disk.remove(path + ".part")
      if let error = error as? DiskError { throw ShellError(error) }
      throw error
    }
  }
}
