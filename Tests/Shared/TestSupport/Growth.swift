import Foundation

/// Returns how much more CPU time some work takes for ten times the input: about 10 if it is linear, 100 if it is quadratic.
///
/// Only this thread's time counts, so it doesn't matter how busy the machine is.
///
/// - Parameter work: must not switch threads.
public func growth(from size: Int, _ work: (Int) async throws -> Void) async throws -> Double {
  func time(_ size: Int) async throws -> Double {
    let begun = threadTime()
    try await work(size)
    return threadTime() - begun
  }
  // The sizes take turns, because the speed of a virtual machine varies.
  var (small, large) = (Double.infinity, Double.infinity)
  for _ in 0..<3 {
    small = min(small, try await time(size))
    large = min(large, try await time(size * 10))
  }
  return large / small
}

private func threadTime() -> Double {
  var time = timespec()
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
  return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
}
