/// Runs `work`, cancels it at the given time, and returns its result. The work must finish promptly once cancelled.
package func cancelling<Value: Sendable>(
  at time: ContinuousClock.Instant, _ work: @escaping @Sendable () async -> Value
) async -> Value {
  await withTaskGroup(of: Value?.self) { group in
    group.addTask { await work() }
    group.addTask {
      try? await Task.sleep(until: time)
      return nil
    }
    while true {
      let result = await group.next()
      group.cancelAll()
      // The timer's result is nil.
      if let result, let value = result { return value }
    }
  }
}
