import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage
import ShellTerminal

extension Shell {
  /// Tells the user that ETCD_ variables, as set by Docker Compose files, are ignored. Only `etch serve` reads them.
  func noteOnServerVariables(in environment: [String: String]) -> Warning? {
    // Skip ETCD_CONFIG_FILE, which has its own warning, and ETCD_VERSION, which CI jobs use for downloads.
    let ignored = environment.keys.filter {
      $0.hasPrefix("ETCD_") && !["ETCD_CONFIG_FILE", "ETCD_VERSION"].contains($0)
    }.filter { variable in
      localNodes.serveFlags().contains { variable == "ETCD_" + $0.name.uppercased().replacing("-", with: "_") }
    }
    if ignored.isEmpty { return nil }
    return Warning(
      "the embedded node ignores \(ignored.sorted().joined(separator: ", "))",
      remedy: "put the settings into a YAML file, and pass it with --config-file"
    ).asPossibleMistake
  }

  /// Starts the session's embedded node or cluster.
  func boot(_ requested: LocalNodes.Start, _ name: String, _ launch: inout Launch, _ console: Console) async throws
    -> Session.Node
  {
    let dataDirectory = requested.directory.map(DataDirectory.init)
    let isNewDirectory = dataDirectory?.isNew ?? false
    let start = isNewDirectory ? try launch.start(inNewDirectory: requested, console) : requested
    launch.embedded.reportRefusal = { _ = Self.report($0, console, .etch) }
    let local = try await localNodes.boot(start, launch.embedded)
    // Report a new directory. A copy of a snapshot always needs one, so report that case only at a terminal.
    if let directory = start.directory, isNewDirectory, console.isTerminal || !start.isCopy {
      console.writeErrorLine("note: created a new data directory in \(directory)")
    }
    if launch.nodeDoubt == nil { launch.nodeDoubt = launch.warningAboutConfigFile(of: local).map(NodeDoubt.warning) }
    if let notice = local.notice { console.writeErrorLine(notice) }
    var node = Session.Node(
      etcd: local.etcd, name: name, kind: launch.usesDefaultMemoryNode ? .memoryByDefault : start.nodeKind)
    node.warnings = local.warnings
    node.privacyFailure = local.privacyFailure
    node.clientFiles = local.clientFiles
    node.seedDidRun = local.seedDidRun
    node.lab = local.lab
    node.growIntoCluster = local.growIntoCluster
    if case .deferredCluster = start { node.growsOnDemand = true }
    node.monitor = local.monitor
    node.writerOfRevision = local.writerOfRevision
    node.dataDirectory = dataDirectory
    if case .copy(let source, _, _) = start { node.protectedFiles = ProtectedFiles(forCopyOf: source) }
    if local.lab != nil { node.commandTimeout = launch.connection.commandTimeout }
    node.urls = local.urls
    node.closePorts = local.closePorts
    return node
  }
}

extension Session.Node {
  /// Returns `status`, but replaces success with an I/O error if the node could not store a write on disk.
  func exitStatus(after status: Int32) -> Int32 {
    guard status == ExitStatus.success, dataDirectory != nil else { return status }
    let hasFailed = etcd.embeddedStorageFailures.contains { failure in
      // A cluster tolerates one node's storage failure, so only a lost database counts there.
      if lab != nil { return failure.error.is(.lostDatabase) }
      return failure.needsRestart && !failure.isReadOnlySinceStart
    }
    return hasFailed ? ExitStatus.io : status
  }
}

extension LocalNodes.Start {
  fileprivate var nodeKind: Session.Node.Kind {
    if directory != nil { return .durable }
    return isCopy ? .temporaryCopy : .memory
  }
}

extension Launch {
  /// Decides how to start if the data directory is missing. If the session only reads, the path is probably mistyped,
  /// so this throws or selects an in-memory node instead of creating the directory.
  fileprivate func start(inNewDirectory requested: LocalNodes.Start, _ console: Console) throws(ShellError)
    -> LocalNodes.Start
  {
    if requested.isCopy { return requested }
    let message = "there is no data directory at \(requested.directory ?? "")"
    guard case .directory = requested, onlyReads else {
      let remedy = "check the path; to create the directory, run etch once without `=all`"
      try Warning(message, remedy: remedy).asPossibleMistake.enforce(settings)  // For --warnings-as-errors=all.
      return requested
    }
    if opensPrompt || command.map({ $0.layers.contains(where: \.usesNode) && !$0.flags[DryRun.flag] }) == true {
      throw ShellError(
        message, remedy: "check the path; read-only commands and dry runs never create a data directory")
    }
    // Only warn, because a script may read before its first write, or be tried with --dry-run before its first run.
    try Warning("\(message), so etch is using an empty in-memory node").issue(on: console, with: settings)
    return .empty
  }

  private var onlyReads: Bool {
    guard !embedded.listens else { return false }
    if settings.staysReadOnly || settings.writes.isDryRun { return true }
    guard let effects = command?.allEffects else { return false }
    return !effects.writes && effects.isDisjoint(with: [.runsLines, .changesLeases])
  }
}
