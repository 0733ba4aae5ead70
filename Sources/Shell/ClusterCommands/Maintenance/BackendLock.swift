import DiskIO
import Platform
import ShellCore
import ShellFlags

/// The lock that etcd holds on its backend file while it runs.
final class BackendLock: Sendable {
  private let descriptor: Int32

  /// Acquires the lock, waiting while another process holds it. Does nothing if the file cannot be opened.
  ///
  /// - Parameters:
  ///   - isShared: true for reading, which several processes may do at once.
  ///   - deadline: nil to wait without limit.
  init(_ path: String, isShared: Bool = false, until deadline: ContinuousClock.Instant?) async throws {
    descriptor = open(path, O_RDONLY | O_CLOEXEC)
    if descriptor < 0 { return }
    while flock(descriptor, (isShared ? LOCK_SH : LOCK_EX) | LOCK_NB) != 0 {
      if let deadline, deadline <= .now { throw DiskError(.lock, path, errno: errno) }
      try await Task.sleep(for: .milliseconds(50))
    }
  }

  deinit {
    if descriptor < 0 { return }
    // Unlock explicitly: a child process has a copy of the descriptor until it calls exec, which would keep the lock.
    flock(descriptor, LOCK_UN)
    close(descriptor)
  }
}

extension Invocation {
  /// The deadline for acquiring a lock, or nil for no limit. Without `--timeout`, etch waits only when run as etcdutl.
  var lockDeadline: ContinuousClock.Instant? {
    guard let limit = given(GlobalFlags.lockTimeout) ?? session.conventions.lockTimeout else { return .now }
    return limit == .zero ? nil : .now + limit  // A timeout of 0 means no limit.
  }
}
