import DiskIO
import EtcdAPI
import GoText
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  fileprivate static let offlineDirectory = Flag.file(
    "data-dir", "defragment this data directory offline; its member must be stopped"
  ).adding(.writesFiles)
  fileprivate static let rolling = Flag.bool(
    "rolling", "defragment all members one at a time with quorum checks, finishing with the leader")

  package static let defrag = Command(
    "defrag", group: .maintenance, summary: "Defragments databases to release unused disk space",
    flags: [
      rolling, RollingOperation.dryRun, Confirmation.yes, EndpointFlags.cluster, offlineDirectory,
      GlobalFlags.lockTimeout, MetricsURLs.flag,
    ],
    details: """
      Defragmentation shrinks a member's database file after a compaction. The member does not respond while it is
      being defragmented, and needs enough disk space for a second copy of its data.

      With --rolling, etch defragments all members one at a time, and checks before each one that the other members
      keep quorum. The leader is defragmented last, after a leadership transfer. At the interactive prompt, --rolling
      is the default for clusters with more than one member.

      A rolling defragmentation stops at the first failure. Run the command again to resume; members that are already
      defragmented are skipped. If a voting member is down or unreachable, etch defragments the others and exits with
      status 1.

      In scripts and single commands, the default is --rolling=false: like etcdctl, etch defragments the specified
      endpoints without checking quorum. A member continues to defragment after its request has timed out. With
      --cluster, etch then waits up to ten minutes for that member, and stops if it doesn't respond.
      """,
    examples: ["defrag", "defrag --rolling"], effects: [.administers, .maintains], output: .list, place: .nodeOrFile,
    options: DefragOptions.self
  ) { options, invocation in
    if invocation.session.conventions.needsDataDirectory { try invocation.require(offlineDirectory) }
    if case .offline(let directory) = options.mode {
      invocation.informOfMoveToEtcdutl(
        "Use `etcdutl defrag` instead. The --data-dir is going to be decomissioned in v3.6.")
      do {
        let backend = try await OfflineBackend(directory: directory, until: invocation.lockDeadline)
        let (before, after) = try await invocation.cancellingOnSignal { try backend.rewrite() }
        invocation.reportRow(["folder": .text(directory), "size_before": .count(before), "size": .count(after)]) {
          // Text formats print nothing here. The sentence below reports the result on standard error.
        }
        return invocation.console.writeErrorLine(
          "finished defragmenting directory \(directory) from \(sizeText(Int64(before))) to \(sizeText(Int64(after)))")
      } catch {
        var failure = ShellError(etcdutlError: error).rewording {
          "Failed to defragment etcd data[\(directory)] (\($0))"
        }
        if case .locked = (error as? DiskError)?.reason {
          failure.remedy = "stop the member first, or omit --data-dir to defragment it while it is running"
        }
        throw failure
      }
    }
    if try await isRolling(options.mode, on: invocation.etcd) {
      return try await RollingDefragmentation.run(for: invocation)
    }
    // A dry run gets here only in a cluster of one member, for which --rolling is not the default.
    if options.isDryRun { throw DefragOptions.dryRunRefusal(invocation) }
    try await EndpointDefragmentation(endpoints: invocation.endpoints(), invocation: invocation).run()
  }

  private static func isRolling(_ mode: DefragOptions.Mode, on etcd: any Etcd) async throws -> Bool {
    guard mode == .rollingIfSeveralMembers else { return mode == .rolling }
    return try await etcd.memberList(MemberListRequest()).members.count > 1
  }
}

private struct DefragOptions: CommandOptions {
  enum Mode: Equatable {
    case offline(directory: String)
    case endpoints, rolling, rollingIfSeveralMembers
  }

  let mode: Mode
  let isDryRun: Bool

  init(_ arguments: some Arguments) throws {
    let directory = arguments.given(Command.offlineDirectory)
    if directory != nil, let flag = [Command.rolling, RollingOperation.dryRun].first(where: { arguments[$0] }) {
      throw ShellError.badArguments(
        "--\(flag.flag.name) and --data-dir cannot be combined", at: arguments.word(of: flag))
    }
    if let directory, !directory.isEmpty {
      mode = .offline(directory: directory)
    } else if let isRolling = arguments.given(Command.rolling) {
      mode = isRolling ? .rolling : .endpoints
    } else {
      let prefersRolling = arguments.isTypedAtPrompt && arguments.conventions.helpsWithMembers
      mode = prefersRolling ? .rollingIfSeveralMembers : .endpoints
    }
    isDryRun = arguments[RollingOperation.dryRun]
    if isDryRun, mode == .endpoints { throw Self.dryRunRefusal(arguments) }
  }

  static func dryRunRefusal(_ arguments: some Arguments) -> ShellError {
    .badArguments(
      "--dry-run needs --rolling", run: ["defrag --rolling --dry-run"], at: arguments.word(of: RollingOperation.dryRun))
  }
}
