// etcd keeps a read transaction open while a client downloads a snapshot. A defragmentation locks the database and then
// waits for that transaction, so the member serves nobody until the download ends. etch's server has no such lock.
extension Rules {
  static func backups(_ observation: Observation) -> [Finding] {
    observation.probesSendingBackups.map { probe in
      let text = "\(probe.name) is sending a backup (snapshot) to a client"
      if observation.condition(of: probe) == .stalled {
        return Finding(
          .backupRunning, .degraded, of: probe,
          """
          \(text) and is not responding. It may be blocked by a defragmentation that is waiting for the backup to \
          finish
          """,
          remedy: "wait for the backup to finish, or stop the client that is saving it")
      }
      return Finding(
        .backupRunning, .note, of: probe,
        "\(text); until the backup ends, the member cannot reuse free space or be defragmented",
        remedy: "if the backup is stuck, stop the client that is saving it")
    }
  }
}

extension Observation {
  var probesSendingBackups: [Probe] {
    func isBackup(_ labels: MetricsPage.Labels) -> Bool { labels["grpc_method"] == "Snapshot" }
    return probesWithMetrics.filter { probe in
      guard let metrics = probe.metrics, !probe.isEtch else { return false }
      return metrics.sum(.requestsStarted, where: isBackup) > metrics.sum(.requests, where: isBackup)
    }
  }
}
