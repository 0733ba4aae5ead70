import Essentials
import EtcdAPI
import Keyspace
import Platform
import ShellLanguage
import ShellSyntax
import ShellTerminal

extension Session {
  /// Runs each `$(…)` in a command's words, and then the command with their results.
  func run(_ sample: CommandTable.Parsed, after pending: PendingWords, from viewpoint: Viewpoint?, on output: Console?)
    async throws
  {
    // Don't run anything for a command that would be refused anyway.
    if pending.isPlaceholderValid { try Guards(of: self).checkForm(of: sample, isCaptured: output?.result != nil) }
    var binder = Binder(statement: pending.statement, table: table, expander: expander)
    var values: [Int: InsertedValue] = [:]
    var size = 0
    for (index, substitution) in zip(pending.order, pending.needed) {
      guard let value = try await value(of: substitution, for: sample) else { return }
      size += value.bytes.count
      try substitution.line.statement.words[0].checkSize(size)
      values[index] = value
    }
    binder.results.values = values
    let line = Line(pending.call, boundBy: binder)
    do {
      let filled = try line.validCommand()
      var parsed = sample
      parsed.pending = nil
      parsed.command = filled.command  // `--help` may follow an argument that the placeholder has made invalid.
      parsed.words = filled.words
      parsed.wordsBeforeDashes = filled.wordsBeforeDashes
      parsed.flags = filled.flags
      ValueTrace.current?.add(argumentsOf: parsed, variables)
      try RunningLoop.current?.claimDestinations(of: parsed, in: self)
      try await run(parsed, from: viewpoint, on: output)
    } catch {
      throw line.masked(error, in: self)
    }
  }

  /// Nil if a dry run has skipped the command of an assignment, whose variable keeps its value from `-v`.
  private func value(of substitution: PendingWords.Substitution, for outer: CommandTable.Parsed) async throws
    -> InsertedValue?
  {
    let line = substitution.line
    let place = line.statement.words[0]
    let runbook = Runbook(in: self)
    let capture = Capture(command: try line.validCommand(), session: self, place: place)
    do {
      try await runbook.check(substitution)
      try await refuseLocalFile(in: capture.command)
      // A listing in `$(…)` gives no items to a loop around it.
      let value = try await ItemList.$current.withValue(nil) {
        try await capture.value(as: "the output of $(…)", isForShell: true) { output in
          guard substitution.kind.pasted != nil else { return try await run(capture.command, on: output) }
          try await runbook.runAtTopLevel { try await run(capture.command, on: output) }
        }
      }
      if let value { return value }
      guard outer.command.syntax == .variable else { throw capture.unknownInDryRun("the value of $(…)") }
      try capture.checkIsParameter(outer.words[0].text)
      return nil
    } catch let failure as ExitAfterReport {
      throw ShellError("$(…) failed with status \(failure.status)", status: failure.status, at: place)
    } catch var error as ShellError {
      error.column = error.column ?? place.column
      error.line = error.line ?? place.line
      if capture.command.command.name == "get", error.status == ExitStatus.conditionFailed, error.remedy == nil {
        error.remedy = "to take a missing key for an empty value, add --missing-ok"
      }
      throw line.masked(error, in: self)
    } catch {
      throw line.masked(error, in: self)
    }
  }

  /// Throws for `$(ls /etc)` or `$(grep x app.log)` if only the system's command of that name would find something.
  private func refuseLocalFile(in parsed: CommandTable.Parsed) async throws {
    let command = parsed.command
    guard command.needsNode, parsed.context.syntax == .own, parsed.pending == nil else { return }
    for (index, resolved) in parsed.words(from: viewpoint, withTimes: false).enumerated() {
      let kind = command.parameter(at: index).kind
      let word = parsed.words[index]
      guard [.key, .pastKey, .directory].contains(kind), Self.hasLocalData(at: word.text),
        variables.findsProgram(command.name)
      else { continue }
      let prefix = Data(resolved.bytes.last == DirectoryPath.separator ? resolved.bytes.dropLast() : resolved.bytes)
      let request = RangeRequest(KeyRange(prefix: prefix), at: viewpoint.revision) { $0.countOnly = true }
      // The command reports any other failure itself.
      guard (try? await (stagedOverlay ?? etcd).range(request).count) == 0 else { return }
      throw ShellError.badArguments(
        "\(word.shown) is a local path, but `\(command.name)` is etch's command, and finds no keys there",
        remedy: "for files, write $(env \(command.name) …); for keys, write `let NAME = \(command.name) …`", at: word)
    }
  }

  /// True for a file, and for a directory that isn't empty.
  private static func hasLocalData(at path: String) -> Bool {
    guard let directory = opendir(path) else { return access(path, F_OK) == 0 }
    defer { closedir(directory) }
    return (1...3).allSatisfy { _ in readdir(directory) != nil }  // Two entries are `.` and `..`.
  }
}
