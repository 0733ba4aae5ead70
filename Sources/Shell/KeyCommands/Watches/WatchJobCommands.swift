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

  package static let unwatch = Command(
    "unwatch", group: .watches, summary: "Ends watches in the background, and releases locks",
    parameters: [Parameter("watch", .watch, repeated: true)], examples: ["watch --prefix /app/ &", "unwatch 1"],
    place: .session
  ) { invocation in
    let jobs = invocation.session.jobs
    var stopping: [Job] = []
    for (index, word) in invocation.words.enumerated() {
      stopping.append(try jobs.job(invocation.integer(at: index), at: word))
    }
    for job in stopping { await jobs.stop(job) }
  }
}
