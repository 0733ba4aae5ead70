import Essentials
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let at = Command(
    "at", group: .revisions, summary: "Reads the store as it was at a revision",
    parameters: [Parameter("revision", .revision, optional: true)],
    details: """
      From then on, commands read keys as they were at that revision, and commands that write are refused. -3 goes
      three revisions back, now returns. Without a revision, prints the one in use.

      At the prompt, 5m is five minutes ago, and 10:00 or 10:00:30 the last time that clocks showed this. etcd keeps no
      times: a prompt notes them about once a second while it is open.
      """,
    examples: ["put /app/port 8080", "put /app/port 8081", "at -1", "get /app/port", "at now"], place: .session,
    checkForm: { invocation in
      for word in invocation.words where TypedRevision(word.bytes) == nil {
        throw ShellError.noRevision(word, withTimes: false)
      }
    }
  ) { invocation in
    let etcd = invocation.etcd
    guard let word = invocation.words.first else {
      let revision = invocation.viewpoint.revision
      let shown = revision == 0 ? try await etcd.currentRevision() : revision
      return invocation.report(["revision": .count(shown)]) { invocation.console.writeLine("\(shown)") }
    }
    guard let typed = TypedRevision(word.bytes, withTimes: invocation.takesTimes) else {
      throw ShellError.noRevision(word, withTimes: invocation.takesTimes)
    }
    let revision = try await invocation.revision(typed, at: word)
    if revision != 0 {
      do throws(EtcdError) {
        // Throws if the revision doesn't exist yet, or has been compacted.
        _ = try await etcd.range(
          .with {
            $0.key = Data([0])
            $0.revision = revision
          })
      } catch {
        // A user may lack permission for this key. The first key that is readable will show whether the revision
        // exists.
        if error.code != .permissionDenied { throw error }
      }
    }
    invocation.session.viewpoint.revision = revision
  }
}
