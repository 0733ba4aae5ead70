import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let `import` = Command(
    "import", group: .keys, summary: "Puts the keys from a file, a folder, a backup or another cluster",
    parameters: [Parameter("file", .file), Parameter("name", .key, optional: true, repeated: true)],
    flags: Plan.flags + KeyFileFlags.all,
    details: """
      Skips keys that already have the same value, so an interrupted import can simply be run again. A lease that has
      ended is granted anew, with the time to live from the file. Reads standard input if the file is -.

      Keys that the source lacks are left alone, unless --prune deletes them. Keys with a lease then stay as they are.

        import config --into /app --prune

      The name and the first lines of the file show its format. See `help files`.

        ndjson       what export, `etcdctl get -w json` and `consul kv export` write
        json, yaml   a map; the names of nested maps are joined with /, and a list is stored as JSON
        env          lines of NAME=VALUE
        properties   as Java reads them
        csv          a table whose header has the columns key and value
        folder       a file for each key; needs --into or --format

      Values stay as they are typed: 1.10, no and 007 are not converted. A file with an error writes nothing. From a
      pipe, records are written as they come, and an error says how many were.

      In place of the file, it takes a snapshot, a member's data folder, or context:NAME. Names limit it to those keys
      and all below them, and may be patterns as for `find`. See `help recovery`.

        import backup.db /app '/registry/*/shop/'
        import backup.db --strip /prod --into /staging
      """,
    examples: ["put /app/port 8080", "export /app/ backup.ndjson", "del /app/port", "import backup.ndjson"],
    effects: [.writesKeys, .readsInput],
    except: { .readsInput.when($0.words[0].text != "-" || $0.words.contains { $0.origin == .hereDocument }) },
    checkForm: {
      _ = try Importer($0, from: $0.words[0], names: $0.words.dropFirst().filter { $0.origin != .hereDocument }[...])
    }
  ) { invocation in
    let file = invocation.words[0]
    let document = file.text == "-" ? invocation.words.first { $0.origin == .hereDocument } : nil
    let names = invocation.words.dropFirst().filter { $0 != document }[...]
    if let document { invocation.session.push(ScriptReader(name: "-", text: document.bytes, line: document.line + 1)) }
    defer { if document != nil { invocation.session.pop() } }
    if let empty = names.first(where: \.bytes.isEmpty) {
      throw ShellError.badArguments("a name is empty", remedy: "to import every key, give no name", at: empty)
    }
    let importer = try Importer(invocation, from: file, names: names)
    let plan = Plan(invocation: invocation)
    var changes = importer.changes(isGuarded: plan.isPreviewed)
    // A name that selects nothing shows only at the end, and must fail the line before anything is written.
    if invocation.refusesIncomplete, names.count > 1, !plan.isPreviewed {
      changes = try await plan.survey(changes).changes
    }
    guard
      let outcome = plan.isDryRun
        ? try await plan.list(changes)
        : try await plan.carryOut(changes, as: importer.prunes ? "written or deleted" : "imported")
    else { return }
    let summary = outcome.summary
    let count = summary.stepCount + summary.idleCount - summary[.delete].count
    if !plan.isPreviewed, !invocation.session.settings.writes.isHeldBack, summary[.delete].count > 0 {
      invocation.console.writeErrorLine("deleted: \(summary[.delete].listed)")
    }
    if !plan.isDryRun || invocation.audience != .person {
      invocation.report(
        """
        \(keyCount(count)): \(summary[.create].count) new, \(summary[.overwrite].count) changed, \(summary.idleCount) \
        the same already
        """
          + (importer.prunes ? "; \(summary[.delete].count) deleted" : ""),
        ["keys": .count(count), "unchanged": .count(summary.idleCount)] + outcome.fields + [
          "dry run": .flag(plan.isDryRun)
        ])
    }
    if plan.isDryRun { invocation.console.writeErrorLine("this would \(summary.text)") }
  }
}
