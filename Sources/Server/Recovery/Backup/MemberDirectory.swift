import DiskIO
import EtcdAPI
import EtcdServer
import WAL

/// The files of a member, for reading only.
struct MemberDirectory {
  /// The path that the user gave: the data directory or its `member` folder. The directory of the shell's embedded
  /// cluster holds one data directory per node, and is replaced here by the data directory with the newest log.
  private(set) var path: String
  let disk: any Disk
  private(set) var hasLog: Bool
  private(set) var walDirectory: String
  private var memberPath: String

  var missingLogNote: String {
    """
    \(walDirectory) has no WAL files, so the latest writes may be missing; if the WAL is stored elsewhere, see \
    `help recovery`
    """
  }

  /// Locates a member's files at or below `path`. Returns nil if `path` is no directory, and throws if it has no data.
  ///
  /// - Parameter remedy: the advice to give if the directory has no etcd data.
  init?(
    _ path: String, on disk: any Disk,
    remedy: String = "specify a snapshot file, or the directory that etcd uses as its --data-dir"
  ) throws(EtcdError) {
    // If listing fails, the caller opens the path as a file, which reports the error.
    guard let names = try? disk.list(path) else { return nil }
    self.path = path
    self.disk = disk
    let base = path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path
    let memberPath = names.contains("member") ? "\(base)/member" : base
    self.memberPath = memberPath
    walDirectory = "\(memberPath)/wal"
    hasLog = try Self.names(in: walDirectory, on: disk).contains { $0.hasSuffix(".wal") }
    if hasLog { return }
    if try Self.names(in: "\(memberPath)/snap", on: disk).contains("db") { return }
    let nestedDirectories = names.filter { (try? disk.exists("\(base)/\($0)/member")) == true }.map { "\(base)/\($0)" }
    // Choose a member only in an embedded cluster, which has a `nodes` file. Elsewhere, neighbouring data directories
    // may belong to different clusters.
    if names.contains("nodes"), let newest = try Self.withNewestLog(of: nestedDirectories, on: disk) {
      self.path = newest
      self.memberPath = "\(newest)/member"
      walDirectory = "\(newest)/member/wal"
      hasLog = true
      return
    }

    // There is no data here. Suggest the parent if the path is one level too deep, or else the nested directories.
    let parent = base == "." ? ".." : PosixDisk.folder(of: base)
    let isSnapshotDirectory = names.contains("db") && (try? disk.exists("\(parent)/snap/db")) == true
    let isWALDirectory = names.contains { $0.hasSuffix(".wal") } && (try? disk.exists("\(parent)/wal")) == true
    let suggestions = isSnapshotDirectory || isWALDirectory ? [parent] : nestedDirectories
    throw EtcdError(
      .invalidArgument, "\(path) is not an etcd data directory",
      cause: "the directory contains neither member/snap/db nor member/wal",
      remedy: suggestions.isEmpty ? remedy : "try \(listed(suggestions))")
  }

  /// Accepts a data directory that has a WAL, or the directory of the WAL files itself.
  init(withWAL path: String, on disk: any Disk) throws(EtcdError) {
    let remedy = "specify the directory that etcd uses as its --data-dir or --wal-dir"
    let names: [String]
    do throws(DiskError) {
      names = try disk.list(path)
    } catch {
      let failure = EtcdError(Backup.failure(path), error)
      throw failure.explained(remedy: failure.remedy ?? remedy)
    }
    if names.contains(where: { $0.hasSuffix(".wal") }) {
      self.init(walDirectory: path, on: disk)
    } else if let directory = try MemberDirectory(path, on: disk, remedy: remedy), directory.hasLog {
      self = directory
    } else {
      throw EtcdError(.invalidArgument, "\(path) has no WAL files", remedy: remedy)
    }
  }

  private init(walDirectory: String, on disk: any Disk) {
    path = walDirectory
    self.disk = disk
    self.walDirectory = walDirectory
    hasLog = true
    memberPath = "\(walDirectory)/.."
  }

  /// The newest backend file; nil if the member has written none.
  func backendFile() throws(EtcdError) -> BackendFile? {
    let names = try Self.names(in: "\(memberPath)/snap", on: disk)
    let database = names.contains("db") ? try BackendFile("\(memberPath)/snap/db", on: disk) : nil
    // Prefer a newer INDEX.snap.db: a snapshot from the leader that etcd hasn't yet renamed to `db`.
    if let name = names.last(where: { $0.hasSuffix(".snap.db") }), let index = UInt64(name.prefix(16), radix: 16) {
      let databaseIndex = (try? database?.checkpoint().position.index) ?? 0
      if index > databaseIndex { return try BackendFile("\(memberPath)/snap/\(name)", on: disk) }
    }
    if let database, database.size == 0, hasLog { return nil }  // An empty file: rely on the WAL alone.
    return database
  }

  /// Reads the log, and throws for any damage other than a torn write at its end.
  func history(after position: LogPosition) throws(EtcdError) -> (history: LogHistory, isTorn: Bool) {
    var history = LogHistory(after: position, folder: walDirectory, limit: .remaining(), copyCount: 2)
    var isTorn = false
    try LogReader.scan(in: walDirectory, on: disk, from: position.index) { item throws(EtcdError) in
      switch item {
      case .record(let record, let path, let offset):
        if let index = record.restoredIndex, index > position.index {
          throw damage("the member was restored from a snapshot, so its keys can't be rebuilt from the WAL alone")
        }
        do throws(InvalidRecord) {
          try history.add(record)
        } catch {
          throw damage("\(LogError.damaged(path: path, offset: offset, what: error.what))")
        }
      case .damage(.disk(let error)): throw BackendFile.failure(error)
      case .damage(let error): throw damage("\(error)")
      case .tornEnd: isTorn = true
      }
    }
    do throws(EtcdError) {
      try history.finish()
    } catch {
      throw error.code == .dataLoss ? damage("the WAL is incomplete: \(error.cause ?? "")") : error
    }
    return (history, isTorn)
  }

  /// Returns the directory with the most up-to-date log. By Raft's election rule, it has every committed write.
  private static func withNewestLog(of paths: [String], on disk: any Disk) throws(EtcdError) -> String? {
    var logs: [(path: String, end: LogPosition)] = []
    for path in paths where try !names(in: "\(path)/member/wal", on: disk).isEmpty {
      logs.append((path, try LogSummary(of: "\(path)/member/wal", on: disk).end))
    }
    return logs.max { ($0.end.term, $0.end.index) < ($1.end.term, $1.end.index) }?.path
  }

  /// Empty for a directory that doesn't exist.
  private static func names(in folder: String, on disk: any Disk) throws(EtcdError) -> [String] {
    try mapDiskError(Backup.failure(folder)) { () throws(DiskError) in try disk.exists(folder) ? disk.list(folder) : []
    }
  }
}

extension LogRecord {
  var snapshot: LogSnapshot? { kind == .snapshot ? try? LogSnapshot(serializedBytes: Array(payload)) : nil }

  /// The snapshot's index, if a restore wrote this record. A restore uses term 1; elected leaders have later terms.
  var restoredIndex: UInt64? { snapshot.flatMap { $0.term == 1 ? $0.index : nil } }
}
