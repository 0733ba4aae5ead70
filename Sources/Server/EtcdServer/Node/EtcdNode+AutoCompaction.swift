import EtcdAPI

extension EtcdNode {
  /// Compacts the history from time to time, by the configured rule.
  func beginAutoCompaction(_ mode: AutoCompaction) {
    guard let schedule = CompactionSchedule(mode, at: now, revision: revision) else { return }
    scheduleNextCheck(for: schedule)
  }

  private func scheduleNextCheck(for schedule: CompactionSchedule) {
    runtime.after(schedule.interval) { [weak self] in
      self?.compactIfDue(schedule)
    }
  }

  private func compactIfDue(_ schedule: CompactionSchedule) {
    var schedule = schedule
    if stateMachine.isClosed { return }
    guard let target = schedule.due(at: now, revision: revision) else { return scheduleNextCheck(for: schedule) }
    logger.info("starting auto compaction", metadata: ["revision": "\(target)"])
    let begun = now
    var request = CompactionRequest()
    request.revision = target
    compact(request, by: .root) { [weak self, schedule] result in
      guard let self else { return }
      var schedule = schedule
      switch result {
      case .failure(let error) where !error.is(.compacted):
        logger.warning(
          "failed auto compaction",
          metadata: [
            "revision": "\(target)", "retry-interval": "\(schedule.interval)", "error": "\(error.message)",
          ])
      case .success, .failure:  // A revision that is already compacted counts as a success.
        schedule.completed(target, at: now)
        logger.info(
          "completed auto compaction", metadata: ["revision": "\(target)", "took": "\(now - begun)"])
      }
      scheduleNextCheck(for: schedule)
    }
  }
}
