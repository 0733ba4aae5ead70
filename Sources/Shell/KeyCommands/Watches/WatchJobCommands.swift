import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let watches = Command(
    "watches", aliases: ["jobs"], group: .watches, summary: "Lists the background jobs",
    details: "watch, lock, elect and lease keep-alive start one when & follows.",
    examples: ["watch --prefix /app/ &", "watches"], output: .list, place: .session
  ) { invocation in
    for job in invocation.session.jobs.all {
      invocation.reportRow(["job": .count(job.number), "title": .text(job.title)]) {
        invocation.console.writeLine("[\(job.number)] \(job.title)")
      }
    }
  }

  package static let foreground = Command(
    "fg", group: .watches, summary: "Brings a background job to the foreground; Ctrl-C ends it",
    parameters: [Parameter("watch", .watch, optional: true)], examples: ["watch --prefix /app/ &", "fg 1"],
    effects: .keepsRunning, place: .session
  ) { invocation in
    let jobs = invocation.session.jobs
    let job: Job
    if let word = invocation.words.first {
      job = try jobs.job(invocation.integer(at: 0), at: word)
    } else if let last = jobs.all.last {
      job = last
    } else {
      throw ShellError("no job is running", remedy: "watch KEY & starts one")
    }
    invocation.console.writeErrorLine("[\(job.number)] \(job.title)")
    await jobs.waitForEnd(of: job)
    try Task.checkCancellation()
  }

  private static let allJobs = Flag.bool("all", "end every job")

  package static let unwatch = Command(
    "unwatch", group: .watches, summary: "Ends watches in the background, and releases locks",
    parameters: [Parameter("watch", .watch, optional: true, repeated: true)], flags: [allJobs],
    details: "Without a number, ends the only job.", examples: ["watch --prefix /app/ &", "unwatch 1"],
    place: .session, checkForm: checkJobsAreNamedOnce
  ) { invocation in
    try checkJobsAreNamedOnce(invocation)
    let jobs = invocation.session.jobs
    var stopping = invocation.words.isEmpty ? jobs.all : []
    if invocation.words.isEmpty, !invocation[allJobs], stopping.count != 1 {
      guard let last = stopping.last else { return invocation.console.writeErrorLine("no job is running") }
      throw ShellError.badArguments(
        "\(stopping.count) jobs are running: \(stopping.map { String($0.number) }.joined(separator: ", "))",
        remedy: "name one, as in `unwatch \(last.number)`, or end them all with `unwatch --all`")
    }
    for (index, word) in invocation.words.enumerated() {
      stopping.append(try jobs.job(invocation.integer(at: index), at: word))
    }
    for job in stopping { await jobs.stop(job) }
  }

  @Sendable private static func checkJobsAreNamedOnce(_ invocation: Invocation) throws {
    guard invocation[allJobs], let word = invocation.words.first else { return }
    throw ShellError.badArguments("--all takes no number", remedy: "unwatch --all", at: word)
  }
}
