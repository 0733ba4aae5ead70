import EtcdAPI

// Rules on members that run, but are busy or starved.
extension Rules {
  static func defragmentations(_ seen: Observation) -> [Finding] {
    seen.measured.filter { $0.metrics?[.defragmentations] ?? 0 > 0 && seen.condition(of: $0) != .serving }.map {
      Finding(
        .defragmenting, .degraded, of: $0.name, "\($0.name) is defragmenting, and serves no clients meanwhile",
        remedy: "wait, and don't restart it or defragment another member; if it takes many minutes, see its disk")
    }
  }

  /// A member that needs a snapshot answers nothing until it has one, so only the leader can tell.
  static func snapshots(_ seen: Observation) -> [Finding] {
    guard let leader = seen.leader, let page = leader.metrics else { return [] }
    let growth = seen.study?.growth(of: leader)
    return seen.members.filter { seen.condition(of: $0) != .serving }.compactMap { member in
      let failures = page.sum(.snapshotFailures, of: member.id)
      let isRefused = seen.probes.contains {
        $0.member == member && $0.failure?.connectionProblem == .refused
      }
      // The counters have no dates: a member that has had a snapshot since, or is down now, has another trouble.
      let fails =
        growth.map { $0.sum(.snapshotFailures, of: member.id) >= 2 }
        ?? (failures >= Limits.snapshotFailures && page.sum(.snapshotsSent, of: member.id) == 0 && !isRefused)
      if fails {
        return Finding(
          .snapshotsFail, .degraded, of: member.title,
          "\(member.title) needs a snapshot, and the leader \(leader.name) has failed \(count(failures)) times to send it",
          .init(failures, limit: Limits.snapshotFailures, "failures"),
          remedy:
            "see the logs of both: look for a full disk at \(member.title), and for something between them that ends "
            + "long requests")
      }
      guard page.sum(.snapshotsUnderWay, of: member.id) > 0 else { return nil }
      return Finding(
        .receivingSnapshot, .degraded, of: member.title,
        "\(member.title) is receiving a snapshot from \(leader.name), and serves no clients until it has it",
        remedy: "wait, and don't restart either of them: the transfer would begin again")
    }
  }

  /// A disk or a link between members doesn't delay an answer from memory, and the way from here would delay all members'.
  static func pauses(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    func spread(_ probe: Probe) -> Double? {
      seen.waits(at: probe).flatMap { $0.way.typical == nil ? nil : $0.way.spread }
    }
    let steady = seen.serving.filter { spread($0) ?? .infinity < Limits.wait / 4 }
    // If most pause, they share a machine with this client, or the way from here.
    guard !study.isClientBusy, steady.count >= max(1, seen.reached.count { spread($0) ?? 0 > Limits.wait }) else {
      return []
    }
    return seen.reached.compactMap { probe in
      guard let seconds = spread(probe), seconds > Limits.wait else { return nil }
      let handover = probe.id == seen.leader?.id ? seen.handover(to: steady) : []
      return Finding(
        .memberPauses, .degraded, of: probe.name,
        "\(probe.name) keeps pausing: a request that needs neither disk nor peers waits \(milliseconds(seconds)) there, "
          + "and not at \(list(steady.map(\.name)))",
        .init(seconds * 1000, limit: Limits.wait * 1000, "ms"),
        remedy: "look on its machine for a CPU limit, a lack of CPU or memory, and lost packets"
          + (handover.isEmpty ? "" : ". It is the leader and delays every write, so let another member lead"),
        run: handover)
    }
  }

  static func descriptors(_ seen: Observation) -> [Finding] {
    seen.measured.compactMap { probe in
      guard let open = probe.metrics?[.openFiles], let most = probe.metrics?[.openFilesMax], most > 0,
        open >= most * Limits.openFilesWarning
      else { return nil }
      return Finding(
        .descriptors, open >= most * Limits.openFilesFault ? .degraded : .warning, of: probe.name,
        "\(probe.name) uses \(count(open)) of its \(count(most)) file descriptors; without any, it takes no connections, "
          + "and may end",
        .init(open / most * 100, limit: Limits.openFilesWarning * 100, "percent"),
        remedy: "look for a client that doesn't close its connections (`ss -tn` on its machine), or raise its limit")
    }
  }
}
