import DiskIO
import Platform
import ShellLanguage
import Synchronization

/// A Unix socket through which child programs reach this process, in a directory that only this user can enter.
package final class PrivateSocket: Sendable {
  private static let directoryPrefix = "etch-socket"
  private static let fileName = "socket"

  package let path: String
  private let directory: String
  /// A descriptor that keeps the directory locked, so that other etch processes don't remove it as abandoned.
  private let lock: Int32
  private let isRemoved = Atomic(false)

  /// - Parameters:
  ///   - purpose: what the socket is for, as a noun phrase for error messages.
  ///   - serve: called on a new thread for each connection, which it must close.
  package init(for purpose: String, serve: @escaping @Sendable (Int32) -> Void) throws(ShellError) {
    // Ignore SIGPIPE, so that a client that disconnects early doesn't end this process.
    signal(SIGPIPE, SIG_IGN)
    let thread: ThreadPool
    do { thread = try ThreadPool.reserveThread() } catch {
      throw ShellError("cannot create the socket for \(purpose): \(error)")
    }
    Self.removeAbandoned()
    guard let directory = UnixSocket.makePrivateDirectory(prefix: Self.directoryPrefix) else {
      throw Self.creationFailure(purpose)
    }
    self.directory = directory
    path = "\(directory)/\(Self.fileName)"
    lock = Self.openDirectory(directory)
    while flock(lock, LOCK_EX) != 0, errno == EINTR {}
    guard let listener = UnixSocket.listening(at: path) else {
      defer { remove() }
      throw Self.creationFailure(purpose)
    }
    thread.submit { [self] in acceptConnections(from: listener, serve) }
  }

  /// Stops accepting connections, and deletes the socket and its directory. Must be called exactly once.
  package func remove() {
    isRemoved.store(true, ordering: .sequentiallyConsistent)
    // Connect once to wake the accepting thread, which then sees `isRemoved`.
    if let connection = UnixSocket.connected(to: path) { close(connection) }
    unlink(path)
    rmdir(directory)
    close(lock)
  }

  private func acceptConnections(from listener: Int32, _ serve: @escaping @Sendable (Int32) -> Void) {
    defer { close(listener) }
    while true {
      let connection = accept(listener, nil, nil)
      if isRemoved.load(ordering: .sequentiallyConsistent) {
        close(connection)
        return
      }
      if connection >= 0 {
        do { try startDedicatedThread { serve(connection) } } catch { close(connection) }
      } else {
        // Retry after a pause, because the process may be temporarily out of file descriptors.
        usleep(10_000)
      }
    }
  }

  /// Removes the sockets of this user's etch processes that were killed before they could clean up.
  private static func removeAbandoned() {
    let parent = UnixSocket.temporaryDirectory
    for name in (try? PosixDisk().list(parent)) ?? [] where name.hasPrefix("\(directoryPrefix)-") {
      let directory = openDirectory("\(parent)/\(name)")
      guard directory >= 0 else { continue }
      defer { close(directory) }
      var status = stat()
      guard fstat(directory, &status) == 0, status.st_uid == geteuid(), flock(directory, LOCK_EX | LOCK_NB) == 0
      else { continue }
      // Keep a directory that has no socket: its process may have just created it, and not locked it yet.
      if unlinkat(directory, fileName, 0) == 0 { rmdir("\(parent)/\(name)") }
    }
  }

  private static func openDirectory(_ path: String) -> Int32 {
    open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
  }

  private static func creationFailure(_ purpose: String) -> ShellError {
    let reason = SystemCalls.errorText()
    return ShellError(
      "cannot create the socket for \(purpose) in \(UnixSocket.temporaryDirectory)", cause: reason,
      remedy: "set TMPDIR to a writable directory", status: ExitStatus.io)
  }
}
