import Diagnosis
import DiskIO
import EtcdAPI
import GoText
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  private static let offlineDirectory = Flag.file(
    "data-dir", "defragment this data directory offline; its member must be stopped"
  ).adding(.writesFiles)
  private static let rolling = Flag.bool(
    "rolling", "defragment all members one at a time with quorum checks, finishing with the leader")

  package static let defrag = Command(
    "defrag", group: .maintenance, summary: "Defragments databases to release unused disk space",
    flags: [
      rolling, RollingOperation.dryRun, Confirmation.yes, EndpointFlags.cluster, offlineDirectory,
      GlobalFlags.lockTimeout,
      MetricsURLs.flag,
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
      endpoints without checking quorum.
      """,
    examples: ["defrag", "defrag --rolling"], effects: [.administers, .maintains], output: .list, place: .nodeOrFile,
    checkForm: checkDefragmentationFlags
  ) { invocation in
    try checkDefragmentationFlags(invocation)
    if invocation.session.conventions.needsDataDirectory { try invocation.require(offlineDirectory) }
    let directory = invocation[offlineDirectory]
    if !directory.isEmpty {
      invocation.informOfMoveToEtcdutl(
        "Use `etcdutl defrag` instead. The --data-dir is going to be decomissioned in v3.6.")
      do {
        let backend = try await OfflineBackend(directory: directory, until: invocation.lockDeadline)
        let (before, after) = try await invocation.accountingForSignals { try backend.rewrite() }
        invocation.reportRow(["folder": .text(directory), "size_before": .count(before), "size": .count(after)]) {}
        return invocation.console.writeErrorLine(
          "finished defragmenting directory \(directory) from \(sizeText(Int64(before))) to \(sizeText(Int64(after)))")
      } catch {
        var failure = ShellError(ofFile: error).rewording { "Failed to defragment etcd data[\(directory)] (\($0))" }
        if case .locked = (error as? DiskError)?.reason {
          failure.remedy = "stop the member first, or omit --data-dir to defragment it while it is running"
        }
        throw failure
      }
    }
    if try await isRolling(invocation) { return try await RollingDefragmentation.run(for: invocation) }
    if invocation[RollingOperation.dryRun] { throw dryRunRefusal(invocation) }
    let endpoints = try await invocation.endpoints()
    var failures: [EtcdError] = []
    for endpoint in endpoints {
      do throws(EtcdError) {
        let start = ContinuousClock.now
        _ = try await invocation.etcd.defragment(DefragmentRequest(), at: endpoint)
        let took = await invocation.serverRelease >= .etcd36 ? ". took \(GoValue.text(.now - start))" : ""
        invocation.reportRow("Finished defragmenting etcd member[\(endpoint)]\(took)", ["endpoint": .text(endpoint)])
      } catch {
        failures.append(error)
        invocation.console.writeErrorLine("Failed to defragment etcd member[\(endpoint)] (\(error.message))")
      }
    }
    if failures.isEmpty { return }
    let problem = failures.first { $0.isDenial || $0.connectionProblem?.serverMayBeRunning == true }
    throw ShellError(
      "\(failures.count) of \(endpoints.count) members could not be defragmented", cause: problem?.cause,
      remedy: problem?.remedy, run: problem?.commands ?? [])
  }

  private static func checkDefragmentationFlags(_ invocation: Invocation) throws {
    if invocation.isGiven(offlineDirectory),
      let flag = [rolling, RollingOperation.dryRun].first(where: { invocation[$0] })
    {
      throw ShellError.badArguments(
        "--\(flag.flag.name) and --data-dir cannot be combined", at: invocation.word(of: flag))
    }
    if invocation[RollingOperation.dryRun], !mayRoll(invocation) { throw dryRunRefusal(invocation) }
  }

  private static func dryRunRefusal(_ invocation: Invocation) -> ShellError {
    .badArguments(
      "--dry-run needs --rolling", run: ["defrag --rolling --dry-run"],
      at: invocation.word(of: RollingOperation.dryRun))
  }

  private static func mayRoll(_ invocation: Invocation) -> Bool {
    invocation.given(rolling) ?? (invocation.session.isAttended && invocation.session.conventions.helpsWithMembers)
  }

  private static func isRolling(_ invocation: Invocation) async throws -> Bool {
    guard mayRoll(invocation) else { return false }
    if invocation.isGiven(rolling) { return true }
    return try await invocation.etcd.memberList(MemberListRequest()).members.count > 1
  }
}
