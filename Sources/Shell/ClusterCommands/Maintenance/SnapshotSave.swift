import EtcdAPI
import Keyspace
import Platform
import ShellCore
import ShellInput
import ShellLanguage
import ShellOutput

extension Command {
  package static let snapshotSave = Command(
    "snapshot save", group: .maintenance, summary: "Saves a backup of a member's data to a file",
    parameters: [Parameter("file", .file)],
    details: """
      Downloads a snapshot, verifies its SHA-256 checksum, and only then creates or replaces FILE. A failed download
      therefore never leaves an incomplete FILE. A replaced file keeps its owner and group, but other users lose
      their permissions. etch refuses to replace a snapshot that has keys with one of an empty cluster.

      If you specify several endpoints, etch takes the snapshot from the leader, or else from the most up-to-date
      member that responds.

      Use - as the file name to write to standard output. When the destination is standard output, a pipe or a device,
      the data is written before it can be verified, so check the exit status.

      A snapshot always contains the latest revision. If you selected an earlier revision with `at`, run `at now`
      first.
      """,
    examples: ["snapshot save backup.db"], effects: [.backsUp, .writesFiles],
    arityMessage: "snapshot save expects one argument"
  ) { invocation in
    let path = invocation.words[0].text
    // Treat /dev/stdout like `-` instead of replacing it with a new file, because other processes may write to it too.
    let isStandardOutput = path == "-" || path == "/dev/stdout"
    if isStandardOutput, invocation.console.isTerminal {
      throw ShellError.badArguments(
        "cannot write a binary snapshot to a terminal", remedy: "specify a file name, or redirect standard output",
        at: invocation.words[0])
    }
    let revision = invocation.viewpoint.revision
    if revision != 0, try await revision != invocation.etcd.currentRevision() {
      // Suggest reverting all keys only for an in-memory node, never for a live cluster.
      let isInMemory = invocation.session.node.isInMemory
      let remedy =
        isInMemory
        ? "to save the keys as of that revision, first revert to it"
        : "run `at now` first, or use `export '' keys.ndjson` to save the keys as of the earlier revision"
      throw ShellError(
        "cannot save a snapshot while the session is viewing the earlier revision \(revision)", remedy: remedy,
        run: isInMemory ? ["at now", "revert --prefix '' --rev \(revision)"] : [], status: ExitStatus.unsupported)
    }
    var endpoints = invocation.etcd.endpoints
    // In an embedded cluster, use the leader, or else the first node.
    if let lab = invocation.session.node.lab { endpoints = [lab.quorum.leader ?? endpoints[0]] }
    if endpoints.count > 1, invocation.session.conventions.choosesEndpoint {
      endpoints = [await invocation.etcd.mostRecentEndpoint() ?? endpoints[0]]
    }
    guard endpoints.count == 1 else {
      var retry = invocation.correctedLines()
      for index in retry.indices { retry[index].endpoints = [endpoints[0]] }
      throw ShellError(
        "snapshot must be requested to one selected node, not multiple [\(endpoints.joined(separator: " "))]",
        remedy: "a snapshot is taken from one member, so specify a single endpoint", run: retry,
        status: ExitStatus.interrupted)
    }
    if invocation.conventions.checksBackups {
      try await invocation.checkSnapshotSource(endpoints[0], for: isStandardOutput ? nil : path)
    }
    let version: String
    var savedFile: SnapshotFile?
    do {
      let stream = try await invocation.etcd.snapshot(SnapshotRequest(), at: endpoints[0])
      defer { stream.cancel() }
      if isStandardOutput {
        version = try await SnapshotFile.receive(stream) { bytes in
          invocation.console.write(bytes)
          await invocation.console.waitForReader()
        }
      } else if let device = try await OutputDevice(path) {
        defer { device.close() }
        version = try await SnapshotFile.receive(stream, device.write)
      } else {
        let file = SnapshotFile(path: path)
        version = try await invocation.cancellingOnSignal { try await file.write(stream) }
        savedFile = file
      }
    } catch {
      throw await invocation.downloadFailure(error)
    }
    if isStandardOutput { return }
    // Computing the fields reads the whole file again. `report` evaluates them only for formats that print them.
    func fields() -> Record {
      let status = try? savedFile?.status()
      return [
        "file": .text(path), "revision": status.map { .count($0.revision) } ?? .nothing,
        "size": status.map { .size($0.totalSize) } ?? .nothing,
      ]
    }
    invocation.report("Snapshot saved at \(path)", fields())
    if !version.isEmpty { invocation.announce("Server version \(version)") }
  }
}

extension Invocation {
  fileprivate func downloadFailure(_ error: any Error) async -> ShellError {
    var failure = ShellError(any: error)
    if let error = error as? EtcdError { failure = ShellError(await explained(error)) }
    failure.status = ExitStatus.interrupted
    return failure
  }

  /// Warns if a snapshot from this endpoint may be stale, corrupt or empty. Throws if it would replace a better one
  /// at `path`.
  fileprivate func checkSnapshotSource(_ endpoint: String, for path: String?) async throws(ShellError) {
    let status: StatusResponse
    do throws(EtcdError) {
      status = try await etcd.status(StatusRequest(), at: endpoint)
    } catch {
      // Fail now if the endpoint is unreachable, because the download would only wait for the same error again.
      if error.connectionProblem != nil { throw await downloadFailure(error) }
      return
    }
    // Skip the checks for kine (etcd's API on SQL), which has no cluster ID or leader and refuses the download.
    if status.header.clusterID == 0 { return }
    // Warn about a missing leader, unless this is the cluster's only member, which has all writes anyway.
    if status.leader == 0, (try? await etcd.memberList(MemberListRequest()))?.members.count != 1 {
      if let path, let saved = Self.savedSnapshot(at: path), saved.revision > status.header.revision {
        throw ShellError(
          "the member at \(endpoint) has no leader, and its data is older than the snapshot in \(path)",
          remedy: "choose another file name, or use `status` to find a member that is more up to date")
      }
      try session.warn(
        Warning(
          "the member at \(endpoint) has no leader, so the snapshot may lack recent writes",
          remedy: "use `status` to see whether another member is more up to date"))
    }
    if status.errors.contains(where: { $0.contains("alarm:CORRUPT") }) {
      if let path, Self.savedSnapshot(at: path) != nil {
        throw ShellError(
          "the cluster has a CORRUPT alarm, so a new snapshot may be worse than the one in \(path)",
          remedy: "choose another file name, and use `health` to find the affected member")
      }
      try session.warn(
        Warning(
          "the cluster has a CORRUPT alarm, so the snapshot may contain corrupt data",
          remedy: "keep your older backups, and use `health` to find the affected member"))
    }
    let allKeys = RangeRequest(KeyRange.all) {
      $0.countOnly = true
      $0.serializable = true
    }
    guard (try? await etcd.call(RPCs.range, allKeys, at: endpoint))?.count == 0 else { return }
    if let path, Self.savedSnapshot(at: path) != nil {
      throw ShellError(
        "the cluster has no keys, but the snapshot in \(path) has some",
        remedy: "check that this is the cluster that you meant; to replace the snapshot anyway, remove the file first")
    }
    try session.warn(
      Warning(
        "the cluster has no keys, so the snapshot will be empty",
        remedy: "check that this is the cluster that you meant; --warnings-as-errors prevents such a backup"))
  }

  /// Nil unless the path has a snapshot with keys.
  private static func savedSnapshot(at path: String) -> SnapshotStatus? {
    var file = stat()
    // Never open a pipe or a device, which would wait for a writer.
    guard stat(path, &file) == 0, file.st_mode & S_IFMT == S_IFREG,
      let status = try? SnapshotFile(path: path).status(countsOnlyLiveKeys: true), status.totalKeys > 0
    else { return nil }
    return status
  }
}

extension Etcd {
  /// The endpoint of the leader, or else of the member that has applied most of the log; nil if none answers.
  fileprivate func mostRecentEndpoint() async -> String? {
    let answers = await askAll(endpoints) { try? await status(StatusRequest(), at: $0) }
    let nodes = zip(endpoints, answers).compactMap { endpoint, status in
      status.map { (endpoint: endpoint, status: $0) }
    }
    // Choose the leader with the highest term, because a partitioned leader may still claim to lead in an older term.
    let leaders = nodes.filter { $0.status.leader == $0.status.header.memberID }
    if let leader = leaders.max(by: { $0.status.raftTerm < $1.status.raftTerm }) { return leader.endpoint }
    return nodes.max { $0.status.raftAppliedIndex < $1.status.raftAppliedIndex }?.endpoint
  }
}
