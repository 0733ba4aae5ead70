import Platform
import EtcdAPI
import Synchronization

/// Writes log lines to files or standard streams, each in one write, so that lines never mix.
final class LogSink: Sendable {
  private struct Output {
    var descriptor: Int32
    /// Nil for a standard stream.
    var path: String?
  }

  private let outputs: Mutex<[Output]>
  private let rotation: LogRotation?

  init(descriptors: [Int32] = [STDERR_FILENO]) {
    outputs = Mutex(descriptors.map { Output(descriptor: $0) })
    rotation = nil
  }

  /// Opens the outputs of `--log-outputs`. `default` and `systemd/journal` are stderr, which systemd copies to its
  /// journal.
  init(outputs names: [String], rotation: LogRotation? = nil) throws(EtcdError) {
    var opened: [Output] = []
    for name in names {
      let output =
        switch name {
        case "default", "stderr", "systemd/journal": Output(descriptor: STDERR_FILENO)
        case "stdout": Output(descriptor: STDOUT_FILENO)
        default: Output(descriptor: Self.openFile(name), path: name)
        }
      if output.descriptor < 0 { throw .refusal("open \(name): \(SystemCalls.errorText())") }
      if !opened.contains(where: { $0.descriptor == output.descriptor }) { opened.append(output) }
    }
    outputs = Mutex(opened)
    self.rotation = rotation
  }

  private static func openFile(_ path: String, mode: mode_t = 0o644) -> Int32 {
    open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, mode)
  }

  /// Writes a line to every output. Errors are ignored, because a failing log must not stop the server.
  func write(_ line: [UInt8]) {
    outputs.withLock { outputs in
      for index in outputs.indices {
        rotate(&outputs[index], toFit: line.count)
        SystemCalls.write(line, to: outputs[index].descriptor, waits: false)
      }
    }
  }

  private func rotate(_ output: inout Output, toFit count: Int) {
    var status = stat()
    guard let rotation, let path = output.path else { return }
    // Rotate only regular files: a device, or a link such as /dev/stderr, must not be renamed.
    guard lstat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return }
    guard Int(status.st_size) + count > rotation.maxSize, rotation.setAside(path, at: .now) else { return }
    let next = Self.openFile(path, mode: status.st_mode & 0o777)
    if next < 0 { return }  // Keep writing to the renamed file.
    close(output.descriptor)
    output.descriptor = next
  }
}
