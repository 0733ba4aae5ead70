import EtcdAPI
import GoText

// Rules about the files of etcd members that run on this machine.
extension Rules {
  static func deletedData(_ observation: Observation) -> [Finding] {
    let affected = observation.reached.compactMap { probe in
      observation.process(of: probe)?.storage?.deletedPaths.first.map { (probe: probe, path: $0) }
    }
    return affected.map { probe, path in
      var finding = Finding(
        .dataDeleted, .degraded, of: probe,
        "\(probe.name) is using a file that was deleted, and will lose its data when it stops: \(path)",
        // Suggest an export rather than a snapshot, because etcd 3.4 exits if it can't reopen its database for one.
        remedy: """
          don't restart \(probe.name). A snapshot or defragmentation can crash it too, so first save the keys with \
          `export '' keys.ndjson`
          """)
      // Suggest a replacement only if there are other members to copy the data from, and none of them is affected.
      guard affected.count == 1, observation.members.count > 1, let member = probe.member else { return finding }
      finding.commands = observation.replacementCommands(for: member)
      if !finding.commands.isEmpty {
        finding.remedy = "replace \(probe.name) instead of restarting it, so that it copies the other members' data"
      }
      return finding
    }
  }

  static func movedData(_ observation: Observation) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let storage = observation.process(of: probe)?.storage, storage.deletedPaths.isEmpty,
        let directory = storage.replacedDirectory
      else { return nil }
      return Finding(
        .dataDeleted, .degraded, of: probe,
        "the files that \(probe.name) uses are not in \(directory), so it will lose its data when it restarts",
        remedy: "first save the keys with `export '' keys.ndjson`. Then check the member's --data-dir and its volume")
    }
  }

  private static let neededFiles = "Never move or delete a member's snap/db, or its .wal, .snap and .snap.db files"

  static func diskSpace(_ observation: Observation) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let storage = observation.process(of: probe)?.storage else { return nil }
      func finding(_ severity: Finding.Severity, free: Int64, needed: Int64, _ consequence: String) -> Finding {
        Finding(
          .diskSpace, severity, of: probe,
          "the disk of \(probe.name) has only \(sizeText(free)) free; \(consequence)\(storage.largeFiles?.text ?? "")",
          .init(Double(free), limit: Double(needed), "bytes"),
          remedy: "enlarge the disk, or move other files off it. \(neededFiles)")
      }
      if let inodes = storage.freeInodes, inodes < Limits.freeInodes {
        return Finding(
          .diskSpace, inodes == 0 ? .degraded : .warning, of: probe,
          "the disk of \(probe.name) is out of inodes, with \(inodes) free; etcd exits when it can't create a file",
          .init(Double(inodes), limit: Double(Limits.freeInodes), "inodes"),
          remedy: "delete other files on that disk. \(neededFiles)")
      }
      if let free = storage.leastFree, free < Limits.freeDiskSpace {
        return finding(.warning, free: free, needed: Limits.freeDiskSpace, "etcd exits when its disk is full")
      }
      guard let free = storage.freeForDatabase, let needed = probe.sizeInUse, free < needed else { return nil }
      return finding(.note, free: free, needed: needed, "a defragmentation would need \(sizeText(needed))")
    }
  }
}
