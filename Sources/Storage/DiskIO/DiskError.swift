import Platform

/// A failed file operation, with its path, the system's error and a remedy.
public struct DiskError: Error, Sendable, Equatable {
  public enum Operation: String, Sendable {
    case open, create, read, write, resize, reserve = "reserve space in", sync, lock, close
    case createDirectory = "create the folder", list, rename, remove, replace
  }

  /// The kind of failure, which determines the remedy.
  public enum Reason: Sendable, Equatable {
    /// The file system or the user's quota is full.
    case full
    /// The user lacks the permission, or the file system is read-only.
    case notPermitted
    /// The file or directory doesn't exist.
    case missing
    /// Another process holds the file's lock.
    case locked(processID: Int?)
    case deviceFailed
    /// This process has too many open files.
    case tooManyFiles
    /// The file is too large to be read into memory.
    case tooLarge
    /// The path is empty or names a directory.
    case notAFileName
    /// The file is mounted on its own, so no other file can take its place.
    case mountPoint
    case other
  }

  public var operation: Operation
  public var path: String
  public var reason: Reason
  /// The system's error message, such as `No space left on device`.
  public var systemText: String

  public init(_ operation: Operation, _ path: String, _ reason: Reason, systemText: String) {
    self.operation = operation
    self.path = path
    self.reason = reason
    self.systemText = systemText
  }

  /// Creates an error from `errno`.
  public init(_ operation: Operation, _ path: String, errno number: Int32) {
    let reason: Reason =
      switch number {
      case ENOSPC, EDQUOT: .full
      // For a lock, both numbers mean that another process holds it.
      case EWOULDBLOCK where operation == .lock, EACCES where operation == .lock: .locked(processID: nil)
      case EACCES, EPERM, EROFS: .notPermitted
      case ENOENT: .missing
      case EIO: .deviceFailed
      case EMFILE, ENFILE: .tooManyFiles
      case EBUSY where operation == .replace: .mountPoint
      default: .other
      }
    self.init(operation, path, reason, systemText: SystemCalls.errorText(number))
  }

  init(_ path: String, exceeds limit: SizeLimit) {
    self.init(.read, path, .tooLarge, systemText: "the file is larger than \(limit)")
  }

  /// How to resolve the error, if known.
  public var remedy: String? {
    switch reason {
    case .full: "free some space on the file system that contains \(path), but don't delete files from a data directory"
    case .notPermitted: "run etch as the directory's owner, or choose a directory that the current user can write to"
    case .missing: operation == .open ? "check the path" : nil
    case .locked:
      "choose another data directory, or use --endpoints to connect to the server that is using this directory"
    case .deviceFailed: "check the kernel log; the disk may be failing"
    case .tooManyFiles: "raise the limit on open files (ulimit -n)"
    case .tooLarge: "check that this is the right file"
    case .notAFileName: "specify the name of a file"
    case .mountPoint: "a mounted file can't be replaced atomically; mount its directory instead, or choose another file"
    case .other: nil
    }
  }
}

extension DiskError: CustomStringConvertible {
  /// One line: `cannot write /data/member/wal/0.tmp: No space left on device`.
  public var description: String {
    switch reason {
    case .locked(let processID?): "\(path) is in use by process \(processID)"
    case .locked(nil): "\(path) is in use by another process"
    default: "cannot \(operation.rawValue) \(path): \(systemText)"
    }
  }
}
