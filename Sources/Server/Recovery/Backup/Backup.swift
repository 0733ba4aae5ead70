import BoltFile
import DiskIO
import EtcdAPI
import EtcdServer
import EtcdState
import Platform

/// The data in a snapshot, a backend file or a member's directory. Reading it takes no lock, and writes nothing.
public struct Backup: Sendable {
  var state = ClusterState()
  /// Notes for the user about what was read and what may be missing. Empty for an intact snapshot.
  public internal(set) var notes: [String] = []

  /// - Parameter salvages: whether to read what is intact in spite of damage.
  /// - Throws: an error with the code `dataLoss` for damage.
  public init(_ path: String, on disk: any Disk = PosixDisk(), salvages: Bool = false) throws(EtcdError) {
    let folder = try MemberDirectory(path, on: disk)
    do throws(EtcdError) {
      if let folder { try read(folder) } else { try read(file: path, on: disk) }
    } catch {
      if error.code == .resourceExhausted { throw error }
      guard salvages, error.code == .dataLoss else {
        throw EtcdError(error.code, Self.failure(path), cause: error.cause ?? error.message, remedy: error.remedy)
      }
      notes = ["salvaging \(path): \(error.cause ?? error.message)"]
      if let folder { try salvage(folder) } else { try salvage(file: path, on: disk) }
      guard state.store.revision > 1 else {  // An empty store has revision 1.
        throw EtcdError(.dataLoss, "no key can be salvaged from \(path)", cause: error.cause ?? error.message)
      }
      notes.append("salvaged \(counted(state.store.keyCount, "key")), up to revision \(state.store.revision)")
    }
    let isIntactSnapshot = notes.isEmpty  // Every other source has added a note by now.
    if !isIntactSnapshot { addNoteAboutAlarms() }
  }

  /// The data of a node in this process.
  package init(of node: EtcdNode) throws(EtcdError) { state = try node.copyOfState() }

  init(state: ClusterState, notes: [String]) {
    self.state = state
    self.notes = notes
    addNoteAboutAlarms()
  }

  /// Throws unless the memory has room for this many more copies of the data, which ``restore(into:on:as:of:)`` and the
  /// restored nodes need.
  public func checkRoom(forCopies count: Int) throws(EtcdError) {
    let limit = SizeLimit.remaining()
    guard count * max(state.store.memoryByteCount, state.store.byteCount) > limit.bytes else { return }
    throw .tooLarge(
      "another copy of the data", for: limit, remedy: "omit --nodes and --data-dir, or use `snapshot restore`")
  }

  /// Creates the data directory of a member of a new cluster.
  ///
  /// - Parameter members: all members of the new cluster; nil for a single-member cluster.
  public func restore(
    into folder: String, on disk: any Disk, as member: NodeConfiguration = .inMemory, of members: [InitialMember]? = nil
  ) throws(EtcdError) {
    let memory = MemoryDisk()  // `SnapshotRestore` reads a file, so write the state to one in memory.
    let name = "the copy"  // The file's name, as it appears in error messages.
    let file = try mapDiskError("cannot restore \(name)") { () throws(DiskError) in try memory.open(name, .create) }
    do throws(BoltError) {
      _ = try Checkpoint(state: state, position: LogPosition()).write(to: file)
    } catch {
      throw EtcdError("cannot restore \(name)", error)
    }
    let restore = SnapshotRestore(
      snapshot: name, folder: folder, walDirectory: "\(folder)/member/wal", name: member.name,
      initialMembers: members ?? [InitialMember(name: member.name, peerURLs: member.peerURLs)],
      clusterToken: member.clusterToken)
    _ = try restore.run(on: disk, from: memory)
  }

  /// Returns the data directory that contains the database file `path`, if that directory's WAL has later writes.
  /// Returns nil otherwise, or if that can't be determined.
  public static func directoryWithNewerWAL(than path: String, on disk: any Disk = PosixDisk()) -> String? {
    let suffix = "/snap/db"
    guard path.hasSuffix(suffix) else { return nil }
    let member = String(path.dropLast(suffix.count))
    guard let index = try? Checkpoint(BoltReader(disk.open(path, .read)), records: []).position.index,
      let log = try? LogSummary(of: "\(member)/wal", on: disk, after: index), log.lastChangeIndex > index
    else { return nil }
    return member.hasSuffix("/member") ? PosixDisk.folder(of: member) : member
  }

  static func failure(_ path: String) -> String { "cannot read \(path)" }

  private mutating func addNoteAboutAlarms() {
    if state.alarms.alarms.isEmpty { return }
    notes.append(
      "the loaded data has an active alarm, which will be included in any snapshot that you save; see `alarm list`")
  }

  private mutating func read(file path: String, on disk: any Disk) throws(EtcdError) {
    let file = try BackendFile(path, on: disk)
    if try file.hasDigest() {
      state = try file.uncheckedCheckpoint().state
      return
    }
    state = try file.checkpoint().state
    try file.checkMetaPages()
    notes.append(
      """
      \(path) has no SHA-256 checksum, so it may be the database file of a data directory; specify that directory \
      instead to include the latest writes from its WAL
      """
    )
  }

  private mutating func read(_ folder: MemberDirectory) throws(EtcdError) {
    let file = try folder.backendFile()
    let checkpoint = try file?.checkpoint() ?? .empty
    guard folder.hasLog else {
      try file?.checkMetaPages()
      state = checkpoint.state
      return notes.append(folder.missingLogNote)
    }
    let (history, isTorn) = try folder.history(after: checkpoint.position)
    var replay = LogReplay(onto: checkpoint)
    replay.apply(history.entries, committedUpTo: history.hardState.commit)
    if let index = replay.lost.first?.lowerBound { throw damage("WAL entry \(index) cannot be read") }
    state = replay.state
    let entries = counted(history.entries.count, "entry", "entries")
    notes.append("read \(folder.path): \(file == nil ? "" : "its database, and ")\(entries) from its WAL")
    // The revision can't tell which member has every acknowledged write, because it counts uncommitted entries too.
    let end = try LogSummary(of: folder.walDirectory, on: folder.disk, after: checkpoint.position.index).end
    notes.append("the last entry of its WAL has term \(end.term) and index \(end.index)")
    if isTorn { notes.append("skipped an incomplete write at the end of the WAL") }
    notes += replay.notes
  }
}

extension EtcdNode {
  /// Starts a node in memory with the data of a backup, as the only member of a new cluster.
  public static func boot(
    _ configuration: NodeConfiguration = .inMemory, copying backup: Backup
  ) throws(EtcdError) -> EtcdNode {
    try boot(configuration, copying: backup.state, in: NodeEnvironment())
  }
}

/// An error that describes damaged data. ``Backup`` reports the text as the cause of its own error.
func damage(_ what: String) -> EtcdError { EtcdError(.dataLoss, what) }

/// Formats a count with its noun: `1 key`, `2 keys`.
func counted(_ count: Int, _ one: String, _ several: String? = nil) -> String {
  let plural = several ?? one + "s"
  return "\(count) \(count == 1 ? one : plural)"
}

/// Joins the first eight items with commas, and counts the rest: `…, and 2 more`.
func listed(_ items: [String]) -> String {
  items.prefix(8).joined(separator: ", ") + (items.count > 8 ? ", and \(items.count - 8) more" : "")
}

extension ClosedRange where Bound: FixedWidthInteger {
  /// `4`, `7 to 9`, `7 to the end`
  var text: String {
    if lowerBound == upperBound { return "\(lowerBound)" }
    return upperBound == .max ? "\(lowerBound) to the end" : "\(lowerBound) to \(upperBound)"
  }
}
