import Essentials
import EtcdAPI
import Keyspace
import Platform
import ShellLanguage
import ShellSyntax
import ShellTerminal

extension Session {
  /// A command with the results of its `$(…)`.
  struct Filled {
    let command: CommandTable.Parsed
    /// Has the secrets to mask in the command's errors.
    let line: Line
    /// The answer of the command in `NAME=$(COMMAND)`.
    let no: ShellError?
  }

  /// Runs each `$(…)` in a command's words, and then the command with their results.
  func run(_ sample: CommandTable.Parsed, after pending: PendingWords, from viewpoint: Viewpoint?, on output: Console?)
    async throws
  {
    // Don't run anything for a command that would be refused anyway.
    if pending.isPlaceholderValid { try Guards(of: self).checkForm(of: sample, isCaptured: output?.result != nil) }
    guard let filled = try await fill(sample, pending) else { return }
    do {
      ValueTrace.current?.add(argumentsOf: filled.command, variables)
      try RunningLoop.current?.claimDestinations(of: filled.command, in: self)
      try await run(filled.command, from: viewpoint, on: output)
    } catch {
      throw filled.line.masked(error, in: self)
    }
    if sample.command.syntax == .variable, pending.soleSubstitution != nil, filled.command.words[1].revision == nil {
      changeVariables { $0.forgetRevision(of: sample.words[0].text) }
    }
    if let no = filled.no { throw no }
  }

  /// Nil if a dry run has skipped the command of an assignment, whose variable keeps its value from `-v`.
  func fill(_ sample: CommandTable.Parsed, _ pending: PendingWords) async throws -> Filled? {
    let isAsked = sample.context.wantsAnswer && sample.command.syntax == .variable && sample.hasNo
    var values: [Int: InsertedValue] = [:]
    var no: ShellError?
    var size = 0
    for (index, substitution) in zip(pending.order, pending.needed) {
      guard let result = try await value(of: substitution, for: sample, isAsked: isAsked) else { return nil }
      size += result.value.bytes.count
      try substitution.line.statement.words[0].checkSize(size)
      values[index] = result.value
      if isAsked { no = result.no }
    }
    var binder = Binder(statement: pending.statement, table: table, expander: expander)
    binder.results.values = values
    let line = Line(pending.call, boundBy: binder)
    let filled: CommandTable.Parsed
    do { filled = try line.validCommand() } catch { throw line.masked(error, in: self) }
    var command = sample
    command.pending = nil
    command.command = filled.command  // `--help` may follow an argument that the placeholder has made invalid.
    command.words = filled.words
    command.wordsBeforeDashes = filled.wordsBeforeDashes
    command.flags = filled.flags
    return Filled(command: command, line: line, no: no)
  }

  private func value(of substitution: PendingWords.Substitution, for outer: CommandTable.Parsed, isAsked: Bool)
    async throws -> (value: InsertedValue, no: ShellError?)?
  {
    let line = isAsked ? substitution.line.asked(decidesBranch: true) : substitution.line
    let place = line.statement.words[0]
    let runbook = Runbook(in: self)
    var command = try line.validCommand()
    if outer.command.isTest { command.context.decidesBranch = true }
    let capture = Capture(command: command, session: self, place: place)
    // In a test, a missing key is empty, as with etcdctl. Its pipe isn't asked for an answer, so that is the only "no".
    let wantsNo = isAsked || (outer.command.isTest && command.command.name == "get")
    do {
      try await runbook.check(substitution)
      try await refuseLocalFile(in: command)
      // A listing in `$(…)` gives no items to a loop around it.
      let result = try await ItemList.$current.withValue(nil) {
        try await capture.value(as: "the output of $(…)", isForShell: true, wantsNo: wantsNo) { output in
          guard substitution.kind.pasted != nil else { return try await run(command, on: output) }
          try await runbook.runAtTopLevel { try await run(command, on: output) }
        }
      }
      if let (value, no) = result { return (value, no.map { ShellError(any: line.masked($0, in: self)) }) }
      guard outer.command.syntax == .variable, !isAsked else { throw capture.unknownInDryRun("the value of $(…)") }
      try capture.checkIsParameter(outer.words[0].text)
      return nil
    } catch {
      if error is CancellationError { throw error }
      var failure = ShellError(any: error)
      if let reported = error as? ExitAfterReport {
        failure = ShellError("$(…) failed with status \(reported.status)", status: reported.status)
      }
      failure.column = failure.column ?? place.column
      failure.line = failure.line ?? place.line
      if command.command.name == "get", failure.isNo, failure.status == ExitStatus.conditionFailed,
        failure.remedy == nil
      {
        let isDirectory = command.words.first?.bytes.last == DirectoryPath.separator
        failure.remedy =
          isDirectory
          ? "to test a directory, write `if ls DIR`" : "to take a missing key for an empty value, add --missing-ok"
        if command.words.first?.hasUnquotedRevision == true { failure.remedy = "for an earlier revision, use --rev" }
      }
      failure.isNo = false
      failure.precedesCommand = true
      throw line.masked(failure, in: self)
    }
  }

  /// Throws for `$(ls /etc)` or `$(grep x app.log)` if only the system's command of that name would find something.
  package func refuseLocalFile(in parsed: CommandTable.Parsed) async throws {
    var parsed = parsed
    let command = parsed.command
    if command.name == "ls", parsed.words.isEmpty { parsed.words = [Word(".")] }
    guard command.needsNode, parsed.context.syntax == .own, parsed.pending == nil else { return }
    for (index, resolved) in parsed.words(from: viewpoint, withTimes: false).enumerated() {
      let kind = command.parameter(at: index).kind
      let word = parsed.words[index]
      let isPattern = word.bytes.contains(where: Word.isWildcard)
      guard [.key, .pastKey, .directory].contains(kind), variables.findsProgram(command.name),
        isPattern ? !SystemCalls.paths(matching: word.text).isEmpty : Self.hasLocalData(at: word.text)
      else { continue }
      let name = word.text == "." ? viewpoint.directory : resolved.bytes
      if isPattern, expandsPatterns(in: parsed.context) { continue }
      let prefix = Data(name.last == DirectoryPath.separator ? name.dropLast() : name[...])
      let request = RangeRequest(KeyRange(prefix: prefix), at: viewpoint.revision) { $0.countOnly = true }
      // The command reports any other failure itself.
      guard (try? await (stagedOverlay ?? etcd).range(request).count) == 0 else { return }
      let forFiles = isPattern ? "write `bash -c 'COMMAND'`" : "put `env` before \(command.name)"
      throw ShellError.badArguments(
        "\(word.shown) is a local path, but `\(command.name)` is etch's command, and finds no keys there",
        remedy: "for files, \(forFiles); for keys, write `let NAME = COMMAND`", at: word)
    }
  }

  /// True for a file, and for a directory that isn't empty.
  private static func hasLocalData(at path: String) -> Bool {
    guard let directory = opendir(path) else { return access(path, F_OK) == 0 }
    defer { closedir(directory) }
    return (1...3).allSatisfy { _ in readdir(directory) != nil }  // Two entries are `.` and `..`.
  }
}
