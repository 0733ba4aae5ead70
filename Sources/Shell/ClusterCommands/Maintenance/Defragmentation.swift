import DiskIO
import EtcdAPI
import GoText
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let defragmentedFolder = Flag.file(
    "data-dir", "defragment a data folder that no running etcd uses"
  ).adding(.writesFiles)

  package static let defrag = Command(
    "defrag", group: .maintenance, summary: "Returns the unused space of databases to the disk",
    flags: [EndpointFlags.cluster, defragmentedFolder, GlobalFlags.lockTimeout],
    details: "Defragments one member after another, because a member does not answer meanwhile.", examples: ["defrag"],
    effects: .administers, output: .list, place: .nodeOrFile
  ) { invocation in
    if invocation.session.conventions.needsDataFolder { try invocation.require(defragmentedFolder) }
    let folder = invocation[defragmentedFolder]
    if !folder.isEmpty {
      if invocation.session.conventions.pointsToEtcdutl {
        invocation.console.writeErrorLine(
          "Use `etcdutl defrag` instead. The --data-dir is going to be decomissioned in v3.6.\n")
      }
      do {
        let (before, after) = try await OfflineBackend(folder: folder, until: invocation.lockDeadline).rewrite()
        invocation.reportRow(["folder": .text(folder), "size_before": .count(before), "size": .count(after)]) {}
        return invocation.console.writeErrorLine(
          "finished defragmenting directory \(folder): \(sizeText(Int64(before))) became \(sizeText(Int64(after)))")
      } catch {
        var failure = ShellError(ofFile: error).rewording { "Failed to defragment etcd data[\(folder)] (\($0))" }
        if case .locked = (error as? DiskError)?.reason {
          failure.remedy = "without --data-dir, the running member is asked to do it"
        }
        throw failure
      }
    }
    let endpoints = try await invocation.endpoints()
    var failures = 0
    for endpoint in endpoints {
      do throws(EtcdError) {
        let start = ContinuousClock.now
        _ = try await invocation.etcd.defragment(DefragmentRequest(), at: endpoint)
        let took = await invocation.serverRelease >= .etcd36 ? ". took \(GoValue.text(.now - start))" : ""
        invocation.reportRow("Finished defragmenting etcd member[\(endpoint)]\(took)", ["endpoint": .text(endpoint)])
      } catch {
        failures += 1
        invocation.console.writeErrorLine("Failed to defragment etcd member[\(endpoint)] (\(error.message))")
      }
    }
    if failures > 0 { throw ShellError("\(failures) of \(endpoints.count) members could not be defragmented") }
  }
}
