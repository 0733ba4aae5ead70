import Essentials
import Platform

/// The place where a member on this machine keeps its log messages.
enum LogSource {
  case file(String)
  case journal(processID: String)

  private static let bytesMax = 1 << 20

  /// Every possible log of the process. Some may be another program's: k3s has containerd's log open, for example.
  static func all(of process: ProcessDirectory) -> [LogSource] {
    let files = process.openFiles
    let standardError = files.first { $0.descriptor == STDERR_FILENO }
    let candidates = files.filter { $0.descriptor == STDERR_FILENO || $0.path.hasSuffix(".log") }
    let regularFiles = Dictionary(grouping: candidates.filter { size(ofRegularFile: $0.link) != nil }, by: \.path)
    let sources = regularFiles.values.map { LogSource.file($0[0].link) }
    if standardError?.path.hasPrefix("socket:") == true, let id = process.path.split(separator: "/").last {
      return sources + [.journal(processID: String(id))]  // systemd connects stderr to the journal's socket.
    }
    let groups = String(decoding: process.contents(of: "cgroup") ?? [], as: UTF8.self)
    return sources + [container(withControlGroups: groups, logsIn: "/var/log/containers")].compactMap(\.self)
  }

  /// Finds a container's log file by the container ID, which is in the names of both the file and the control group.
  static func container(withControlGroups groups: String, logsIn directory: String) -> LogSource? {
    let idLength = 64
    let words: [Substring] = groups.split { !$0.isHexDigit }
    guard let id = words.last(where: { $0.count == idLength }),
      let names = try? FileManager.default.contentsOfDirectory(atPath: directory),
      let name = names.first(where: { $0.hasSuffix("-\(id).log") })
    else { return nil }
    return .file("\(directory)/\(name)")
  }

  /// The warnings and errors near the end of the log, oldest first. This blocks while it reads.
  ///
  /// - Parameter deadline: when to stop journalctl, and use the records that it has printed.
  func warnings(since start: Date, until deadline: ContinuousClock.Instant) -> [LoggedWarning] {
    let bytes =
      switch self {
      case .file(let path): Self.tail(ofFile: path)
      case .journal(let id): Self.output(of: Self.journalCommand(forProcess: id, since: start), until: deadline)
      }
    let all = MemberLog(String(decoding: bytes, as: UTF8.self)).warnings(since: start)
    // Drop entries with a future time, which come from a log in an unknown time zone.
    let end = Date.now
    return all.filter { $0.time <= end }.sorted { $0.time < $1.time }
  }

  /// The size of a regular file; nil for a pipe or a terminal, where reading would take data from the real reader.
  private static func size(ofRegularFile path: String) -> Int? {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    return Int(status.st_size)
  }

  private static func tail(ofFile path: String) -> [UInt8] {
    guard let size = size(ofRegularFile: path) else { return [] }
    let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard file >= 0 else { return [] }
    defer { close(file) }
    lseek(file, off_t(max(0, size - bytesMax)), SEEK_SET)
    return SystemCalls.read(from: file, limit: bytesMax) ?? []
  }

  private static func journalCommand(forProcess id: String, since start: Date) -> [String] {
    // Without --reverse, journalctl may select the first lines after --since instead of the last.
    [
      "journalctl", "_PID=\(id)", "--since=@\(Int(start.timeIntervalSince1970))", "--reverse",
      "--lines=\(MemberLog.linesMax)", "--output=json", "--no-pager",
    ]
  }

  /// Runs a program and returns its output. The program is killed at the deadline, so it must not modify anything.
  static func output(of command: [String], until deadline: ContinuousClock.Instant) -> [UInt8] {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else { return [] }
    defer { close(ends[0]) }
    var spawner = ProcessSpawner()
    // Error messages go to the same pipe as the output.
    spawner.redirections = [
      (STDIN_FILENO, .emptyInput), (STDOUT_FILENO, .descriptor(ends[1])), (STDERR_FILENO, .descriptor(ends[1])),
    ]
    let child = try? spawner.spawn(command)
    close(ends[1])
    guard let child else { return [] }
    var output: [UInt8] = []
    var source = pollfd(fd: ends[0], events: Int16(POLLIN), revents: 0)
    while .now < deadline {
      guard poll(&source, 1, 10) > 0, let chunk = SystemCalls.read(from: ends[0]) else { continue }
      if chunk.isEmpty { break }
      output += chunk
    }
    kill(child, SIGKILL)
    while waitpid(child, nil, 0) < 0, errno == EINTR {}
    return output
  }
}
