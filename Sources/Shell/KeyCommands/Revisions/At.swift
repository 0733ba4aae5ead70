import Essentials
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let at = Command(
    "at", group: .revisions, summary: "Views the keys as they were at an earlier revision",
    parameters: [Parameter("revision", .revision, .literal, optional: true)],
    details: """
      Makes the following commands read keys as they were at the specified revision. Writes are refused until you
      return to the present with `at now`. A negative number is relative: `at -3` goes back three revisions. Without
      an argument, prints the revision in use.

      At the prompt you can also specify a time: 5m means five minutes ago, and 10:00 or 10:00:30 is a time of day
      within the last 24 hours. Because etcd does not store timestamps, etch records the cluster's revision about once
      a second during an interactive session, and uses these records to convert times to revisions.
      """,
    examples: ["put /app/port 8080", "put /app/port 8081", "at -1", "get /app/port", "at now"], place: .session,
    options: AtOptions.self
  ) { options, invocation in
    let etcd = invocation.etcd
    guard let (typed, word) = options.target else {
      let revision = invocation.viewpoint.revision
      let shown = revision == 0 ? try await etcd.currentRevision() : revision
      return invocation.report(["revision": .count(shown)]) { invocation.console.writeLine("\(shown)") }
    }
    let revision = try await invocation.revision(typed, at: word)
    if revision != 0 {
      do throws(EtcdError) {
        // Read an arbitrary key, which throws if the revision doesn't exist yet or has been compacted.
        _ = try await etcd.range(
          .with {
            $0.key = Data([0])
            $0.revision = revision
          })
      } catch {
        // Without permission to read this key, skip the check. The next read will report an invalid revision.
        if error.code != .permissionDenied { throw error }
      }
    }
    invocation.session.viewpoint.revision = revision
  }
}

private struct AtOptions: CommandOptions {
  /// Nil if the line only asks for the revision in use.
  private(set) var target: (revision: TypedRevision, word: Word)?

  init(_ arguments: some Arguments) throws {
    guard let word = arguments.words.first else { return }
    guard let revision = TypedRevision(word.bytes, withTimes: arguments.isTypedAtPrompt) else {
      throw ShellError.badRevision(word, withTimes: arguments.isTypedAtPrompt)
    }
    target = (revision, word)
  }
}
