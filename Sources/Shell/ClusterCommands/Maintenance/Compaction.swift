import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  private static let isPhysical = Flag.bool(
    "physical", "wait until the old revisions are physically removed from the database")

  package static let compaction = Command(
    "compaction", aliases: ["compact"], group: .maintenance, summary: "Discards the history before a revision",
    parameters: [Parameter("revision", .integer)],
    flags: [isPhysical],
    details: """
      After compaction, revisions older than the specified revision can no longer be read or watched. Current values
      are not affected. At the interactive prompt, etch asks for confirmation.
      """,
    examples: ["put /app/port 8080", "compaction 2"], effects: [.administers, .maintains],
    arityMessage: "compaction command needs 1 argument",
    asking: { invocation in
      let revision = invocation.integer(at: 0)
      // etcd refuses a revision that hasn't happened yet, so there is nothing to ask.
      guard try await revision <= invocation.etcd.currentRevision() else { return nil }
      return "All history before revision \(revision) will be permanently discarded. Compact?"
    }
  ) { invocation in
    let revision = invocation.integer(at: 0)
    do throws(EtcdError) {
      _ = try await invocation.etcd.compact(
        .with {
          $0.revision = revision
          $0.physical = invocation[isPhysical]
        })
    } catch {
      // All paths wrap the error in a `ShellError`. To a bare `EtcdError`, the shell would add advice meant for reads.
      if error.is(.compacted) {
        throw ShellError(
          error.explained(
            cause: "the history before revision \(revision) is already gone",
            remedy: "to discard more history, use a later revision"))
      }
      guard error.is(.futureRevision), let current = try? await invocation.etcd.currentRevision() else {
        throw ShellError(error)
      }
      throw ShellError(
        error.explained(
          cause: "revision \(revision) doesn't exist yet; the current revision is \(current)",
          remedy: "use revision \(current) or earlier"))
    }
    invocation.report("compacted revision \(revision)", ["compacted": .count(revision)])
  }
}
