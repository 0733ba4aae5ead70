import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let watches = Command(
    "watches", aliases: ["jobs"], group: .watches, summary: "Lists the background jobs",
    details:
      "To start a background job, end a `watch`, `monitor`, `lock`, `elect` or `lease keep-alive` command with &.",
    examples: ["watch --prefix /app/ &", "watches"], output: .list, place: .session
  ) { invocation in
    let jobs = invocation.session.jobs.all
    if jobs.isEmpty { invocation.hint("no background jobs are running") }
    for job in jobs {
      invocation.reportRow(["job": .count(job.number), "title": .text(job.title)]) {
        invocation.console.writeLine("[\(job.number)] \(job.title)")
      }
    }
    if !jobs.isEmpty, invocation.personTypesAndReads, !invocation.printsFields {
      invocation.teach("unwatch", saying: "to stop a job, use `unwatch` with its number")
    }
  }

  package static let foreground = Command(
    "fg", group: .watches, summary: "Brings a background job to the foreground",
    parameters: [Parameter("watch", .watch, optional: true)],
    details: "Without a job number, selects the most recent job. Press Ctrl-C to stop the job.",
    examples: ["watch --prefix /app/ &", "fg 1"],
    effects: .keepsRunning, place: .session
  ) { invocation in
    let jobs = invocation.session.jobs
    let job: Job
    if let word = invocation.words.first {
      job = try jobs.job(invocation.integer(at: 0), at: word)
    } else if let last = jobs.all.last {
      job = last
    } else {
      throw ShellError("no job is running", remedy: "start a background job with `watch KEY &`")
    }
    invocation.console.writeErrorLine("[\(job.number)] \(job.title)")
    await jobs.waitForEnd(of: job)
    try Task.checkCancellation()
  }

  fileprivate static let allJobs = Flag.bool("all", "stop all background jobs")

  package static let unwatch = Command(
    "unwatch", group: .watches, summary: "Stops background jobs and releases their locks",
    parameters: [
      Parameter("watch", .watch, optional: true, repeated: true, remedy: "to stop all jobs, use `unwatch --all`")
    ], flags: [allJobs],
    details: "Takes the job numbers that `watches` lists. You can omit the number if only one job is running.",
    examples: ["watch --prefix /app/ &", "unwatch 1"],
    place: .session, options: UnwatchOptions.self
  ) { options, invocation in
    let jobs = invocation.session.jobs
    var stopping = invocation.words.isEmpty ? jobs.all : []
    if invocation.words.isEmpty, !options.stopsAll, stopping.count != 1 {
      if stopping.isEmpty { return invocation.console.writeErrorLine("no job is running") }
      throw ShellError.badArguments(
        "\(stopping.count) jobs are running: \(stopping.map { String($0.number) }.joined(separator: ", "))",
        remedy: "specify a job number, or stop all jobs with `unwatch --all`")
    }
    for (index, word) in invocation.words.enumerated() {
      stopping.append(try jobs.job(invocation.integer(at: index), at: word))
    }
    for job in stopping { await jobs.stop(job) }
  }
}

private struct UnwatchOptions: CommandOptions {
  let stopsAll: Bool

  init(_ arguments: some Arguments) throws {
    stopsAll = arguments[Command.allJobs]
    guard stopsAll, let word = arguments.words.first else { return }
    throw ShellError.badArguments(
      "--all cannot be combined with a job number", remedy: "omit either --all or the number", at: word)
  }
}

extension Invocation {
  /// The " to run PROGRAM" suffix of a background job's title. It omits the arguments, which may have any form of password.
  func jobSuffix(running program: [String]) -> String {
    guard isBackground, let name = program.first else { return "" }
    return " to run " + Quoting.shown(Array(name.utf8))
  }
}
