import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let `import` = Command(
    "import", group: .keys, summary: "Imports keys from files, a backup or another cluster",
    parameters: [Parameter("file", .file), Parameter("name", .key, .literal, optional: true, repeated: true)],
    flags: Plan.flags + KeyFileFlags.all,
    details: """
      Writes the keys from a file, or from standard input if the file is -. Keys that already have the same value are
      skipped, so you can safely repeat an interrupted import. An expired lease is granted again with the TTL recorded
      in the file. If the file has no TTL, add --allow-incomplete to skip the lease's keys, or --yes to make them
      permanent. --exclude applies to the keys under their new names.

      If a stored key has a lease that the source lacks, the import is refused, because a running program may own the
      key. Add --skip-leased to leave such keys alone, or --yes to take them from their leases.

      Existing keys that are missing from the source are kept. Add --prune to delete them. --prune never deletes a key
      that has a lease, and needs --skip-leased if the source differs from one in any way. An import that would delete
      more keys than --max-delete allows changes nothing.

        import config --into /app --prune --max-delete 20%

      The format is detected from the file's name and first lines. See `help files`.

        ndjson       output of export, `etcdctl get -w json` or `consul kv export`
        json, yaml   a map; nested names are joined with /, lists are stored as JSON
        env          lines of NAME=VALUE
        properties   a Java properties file
        csv          a table whose header has the columns key and value
        folder       a local directory with one file per key; needs --into or --format

      The source can also be a snapshot, a member's data directory, or another cluster (context:NAME). To import only
      some keys or directories, list their names after the source. Names may contain wildcards, as in `find`. See
      `help recovery`.

        import backup.db /app '/registry/*/shop/'
        import backup.db --strip /prod --into /staging

      Values are stored exactly as written: `1.10`, `no` and `007` are not converted. If a file contains an error,
      nothing is imported. Records from a pipe are written as they arrive; after an error, etch reports how many were
      written.
      """,
    examples: ["put /app/port 8080", "export /app/ backup.ndjson", "del /app/port", "import backup.ndjson"],
    effects: [.writesKeys, .readsInput],
    except: { .readsInput.when($0.words[0].text != "-" || $0.words.contains { $0.origin == .hereDocument }) },
    options: ImportOptions.self
  ) { options, invocation in
    if let empty = options.names.first(where: \.bytes.isEmpty) {
      throw ShellError.badArguments(
        "one of the key arguments is empty", remedy: "to import every key, specify only the source", at: empty)
    }
    let importer = try Importer(options, for: invocation)
    let plan = Plan(invocation: invocation)
    // Read the whole source before writing if a problem at its end, such as a name that selected nothing, would be an
    // error. `--prune` already does so by itself.
    let checksAllFirst =
      (invocation.refusesIncomplete && options.names.count > 1)
      || (invocation.session.settings.treatsWarningsAsErrors && !importer.prunes)
    var changes = importer.changes(isGuarded: plan.isPreviewed, isReadFirst: checksAllFirst)
    // Changes that await confirmation stay in memory, as do those that are checked first. A dry run only lists them.
    let keepsAllInMemory = plan.isPreviewed ? !plan.isDryRun : checksAllFirst
    if keepsAllInMemory { changes = importer.limitingMemory(of: changes) }
    if checksAllFirst, !plan.isPreviewed { changes = try await plan.survey(changes).changes }  // Reads all now.
    let action = importer.prunes ? "written or deleted" : "imported"
    let result = plan.isDryRun ? try await plan.list(changes) : try await plan.carryOut(changes, as: action)
    guard var outcome = result else { return }
    let summary = outcome.summary
    // A written key of the source is a step, and an unchanged or skipped key is an empty step.
    // Deletions are steps too.
    let unchangedCount = summary.emptyStepCount - summary.skippedKeys.count
    let sourceKeyCount = summary.stepCount + unchangedCount - summary[.delete].count
    if !plan.isPreviewed, !invocation.session.holdsWritesBack, summary[.delete].count > 0 {
      invocation.console.writeErrorLine("deleted: \(summary[.delete].listed)")
    }
    if !plan.isDryRun || !invocation.personReadsResults {
      var sentence = "\(keyCount(sourceKeyCount)): \(summary[.create].count) new, \(summary[.overwrite].count) changed"
      sentence += ", \(unchangedCount) unchanged"
      if importer.prunes { sentence += "; \(summary[.delete].count) deleted" }
      // If nothing was written, report the current revision, at which the keys already match the source.
      if outcome.revision == nil, invocation.printsFields, !plan.isDryRun,
        !invocation.session.holdsWritesBack
      {
        outcome.revision = try? await invocation.etcd.currentRevision()
      }
      let counts: Record = ["keys": .count(sourceKeyCount), "unchanged": .count(unchangedCount)]
      invocation.report(sentence, counts + outcome.fields + ["dry run": .flag(plan.isDryRun)])
    }
    if plan.isDryRun { invocation.console.writeErrorLine("this would \(summary.text)") }
    if summary.leftWithLease.count > 0, !importer.prunes, LeasedKeys(for: invocation) == .refuse {
      throw PutPlanner.detachmentError(summary.leftWithLease).rewording { "\($0); only the other keys were imported" }
    }
  }
}
