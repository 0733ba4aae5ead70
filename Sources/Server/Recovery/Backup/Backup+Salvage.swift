import DiskIO
import EtcdAPI
import EtcdServer
import EtcdState

extension Backup {
  mutating func salvage(file path: String, on disk: any Disk) throws(EtcdError) {
    let salvaged = try SalvagedCheckpoint(try BackendFile(path, on: disk))
    state = salvaged.checkpoint.state
    notes += salvaged.notes
  }

  /// Salvages a data directory from the best available source: an intact database, then a WAL with the complete
  /// history, then the database's intact pages.
  mutating func salvage(_ folder: MemberDirectory) throws(EtcdError) {
    let file = try folder.backendFile()
    guard folder.hasLog else {
      if let file { try salvage(file: file.file.path, on: folder.disk) }
      return notes.append(folder.missingLogNote)
    }
    let log = try SalvagedLog(folder)
    // Unless the database provides a starting point below, replay the WAL onto an empty store.
    var replay = LogReplay(onto: .empty, isWhole: !log.beginsWithRestore)
    if let intact = try? file?.checkpoint() {
      replay = LogReplay(onto: intact)
    } else if let file {
      let salvaged = try SalvagedCheckpoint(file)
      if log.hasEverything(upTo: salvaged.checkpoint.position.index) {
        notes.append("the WAL contains the cluster's entire history, so the database isn't needed")
      } else if salvaged.knowsPosition {
        replay = LogReplay(onto: salvaged.checkpoint, isWhole: false)
        notes += salvaged.notes
      } else {
        notes += salvaged.notes
        state = salvaged.checkpoint.state
        // Skip the WAL if any keys were salvaged, because a replay from the start could give them older values.
        if state.store.keyCount > 0 {
          return notes.append("skipped the WAL, because the last entry applied to the database is unknown")
        }
      }
    }
    replay.apply(log.entries, committedUpTo: log.commit)
    state = replay.state
    notes += replay.notes
    if log.endsInDamage { notes.append("the end of the WAL is damaged, so the latest writes may be missing") }
  }
}
