import DiskIO
import Platform
import ShellLanguage

/// A pipe, terminal or other device in the file system, which is written to directly.
///
/// Opening and writing poll instead of blocking, so that the task can be cancelled while it waits for a pipe's reader.
package struct OutputDevice {
  private static let pollInterval = Duration.milliseconds(5)

  private let path: String
  private let descriptor: Int32

  /// - Returns: nil if the path is a regular file, or doesn't exist.
  package init?(_ path: String) async throws {
    var information = stat()
    guard stat(path, &information) == 0, ![S_IFREG, S_IFDIR].contains(information.st_mode & S_IFMT) else { return nil }
    self.path = path
    if try SharedDirectory.isPlanted(SharedDirectory.followingLinks(path)) {
      throw ShellError(
        "cannot write to \(path), which belongs to another user",
        cause: "anyone can create a pipe or link in a shared directory, and read what is written to it",
        remedy: "choose another path", status: ExitStatus.io)
    }
    while true {
      let descriptor = open(path, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC)
      if descriptor >= 0 {
        self.descriptor = descriptor
        return
      }
      // A pipe refuses a writer while it has no reader.
      guard errno == ENXIO, information.st_mode & S_IFMT == S_IFIFO else { throw Self.failure(path) }
      try await Task.sleep(for: Self.pollInterval)
    }
  }

  package func write(_ bytes: [UInt8]) async throws {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { systemWrite(descriptor, $0.baseAddress!, $0.count) }
      if count >= 0 {
        rest = rest.dropFirst(count)
      } else if errno == EAGAIN {
        try await Task.sleep(for: Self.pollInterval)
      } else if errno != EINTR {
        throw Self.failure(path)
      }
    }
  }

  package func close() { _ = systemClose(descriptor) }

  private static func failure(_ path: String) -> ShellError {
    ShellError("cannot write to \(path): \(SystemCalls.errorText())", status: ExitStatus.io)
  }
}

// The type's own methods hide these names.
private func systemClose(_ descriptor: Int32) -> Int32 { close(descriptor) }
private func systemWrite(_ descriptor: Int32, _ bytes: UnsafeRawPointer, _ count: Int) -> Int {
  write(descriptor, bytes, count)
}
