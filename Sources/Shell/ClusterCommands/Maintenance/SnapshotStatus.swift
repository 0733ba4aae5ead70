import BoltFile
import DiskIO
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let snapshotStatus = Command(
    "snapshot status", group: .maintenance, summary: "Verifies a snapshot and shows its revision and size",
    parameters: [Parameter("file", .file)],
    details: """
      Prints the snapshot's hash, revision, total number of keys and total size. For a snapshot from etcd 3.6 or
      later, also prints the storage version. The command reads the whole file and fails if its SHA-256 checksum does
      not match. It does not need a running server. At a terminal, it also lists the members in the snapshot.
      """,
    examples: ["snapshot save backup.db", "snapshot status backup.db"], output: .endpoints, place: .offline,
    arityMessage: "snapshot status requires exactly one argument"
  ) { invocation in
    let path = invocation.words[0].text
    invocation.informOfMoveToEtcdutl("Deprecated: Use `etcdutl snapshot status` instead.")
    do {
      try await invocation.show(.snapshotStatus(try SnapshotFile(path: path).status()))
    } catch let error as DiskError {
      // Convert to a general error, because etcdctl exits with status 1 here, unlike for other file errors.
      throw ShellError(error.description, remedy: error.remedy)
    } catch let error as BoltError {
      if case .notBackendFile = error {
        throw ShellError(
          "\(error)", cause: "the file is not a snapshot, or its beginning is damaged",
          remedy: "check the path; to read a file of keys, use `import` or `diff --with`")
      }
      throw ShellError("\(error)", remedy: "save a new snapshot under another name")
    }
    if invocation.personReadsResults, invocation.format == .simple { try showMembers(in: path, invocation) }
  }
}

private func showMembers(in path: String, _ invocation: Invocation) throws {
  // Ignore an unreadable member list, because the snapshot can still be restored.
  guard let (members, isOutdated) = try? invocation.session.localNodes.members(path), !members.isEmpty else { return }
  let missingName = isOutdated ? "(name not recorded)" : "(unstarted)"
  let rows = members.map { member -> [Records.Field] in
    let name = member.name.isEmpty ? missingName : member.name
    let role = member.isLearner ? "learner" : "voter"
    return [.text(name), .text(role), .text(member.peerUrls.joined(separator: ","))]
  }
  let layout = TableLayout(
    ["member": .essential, "role": .high, "peer addrs": .address(.essential)], sortedBy: "member",
    remedy: "widen the terminal")
  invocation.console.writeLine("")
  try invocation.show(Records(["member", "role", "peer addrs"], rows: rows).laidOut(layout))
}
