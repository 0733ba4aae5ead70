import Foundation
import TestSupport

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

extension TerminalSession {
  /// The result of a step.
  struct Outcome: Sendable, Equatable {
    var stdout = ""
    var stderr = ""
    var status: Int32 = 0
    /// The awaited output, if it never came.
    var missing: String?
  }

  /// The client and the servers of a run.
  struct Side: Sendable {
    /// The program that the session calls `etcdctl`.
    var etcdctl: String
    var servers: [RealEtcd]
  }

  /// The time limit for a step.
  private static let timeout = testTimeout

  /// Runs all steps in the same bash, so that they share variables and files.
  ///
  /// - Returns: an outcome for each step, up to the first one that didn't end.
  func run(on side: Side) async throws -> [Outcome] {
    try await withCheckedThrowingContinuation { continuation in
      Thread { continuation.resume(with: Result { try runBlocking(on: side) }) }.start()
    }
  }

  private func runBlocking(on side: Side) throws -> [Outcome] {
    let folder = TemporaryFolder("etch-session")
    try FileManager.default.createDirectory(atPath: folder.file("bin"), withIntermediateDirectories: true)
    try FileManager.default.createDirectory(atPath: folder.file("work"), withIntermediateDirectories: true)
    try FileManager.default.createSymbolicLink(
      atPath: folder.file("bin/etcdctl"), withDestinationPath: side.etcdctl)
    // The sessions pass timeout flags, which etcdctl rejects together with their variables.
    var environment = TestEnvironment.Changes.defaultTimeouts
    environment["PATH"] = "\(folder.file("bin")):\(TestEnvironment.searchPath)"
    environment["ETCDCTL_ENDPOINTS"] = side.servers[0].clientURL
    environment["ENDPOINT"] = side.servers[0].clientURL
    if side.servers.count > 1 { environment["OTHER"] = side.servers[1].clientURL }
    environment["TMPDIR"] = folder.path
    let shell = try Conversation("bash", ["--norc"], environment: environment, timeout: Self.timeout)
    // Without job control, background jobs ignore interrupts.
    try shell.write("set -m; cd \(folder.file("work"))\n")
    let typist = try Typist(shell: shell, folder: folder, timeout: Self.timeout)
    var outcomes: [Outcome] = []
    for step in steps {
      do {
        outcomes.append(try typist.carryOut(step.action))
      } catch {
        outcomes.append(Outcome(missing: "\(error)"))
        break
      }
    }
    typist.endWhatRuns()
    _ = try? shell.end()
    let names = Naming(servers: side.servers, folder: folder.path)
    return names.applied(to: outcomes)
  }
}

/// Types the steps into bash.
private struct Typist {
  let shell: Conversation
  let folder: TemporaryFolder
  let timeout: Duration
  private let pid: Int32

  init(shell: Conversation, folder: TemporaryFolder, timeout: Duration) throws {
    (self.shell, self.folder, self.timeout) = (shell, folder, timeout)
    try shell.write("echo $$\n")
    pid = Int32(try Self.line(shell)) ?? 0
  }

  /// Kills all processes that bash has started and that are still running.
  func endWhatRuns() {
    guard let processes = try? Program.runBlocking("ps", ["-A", "-o", "pid=,ppid="]).text else { return }
    let pairs = processes.split(separator: "\n").compactMap { line -> (pid: Int32, parent: Int32)? in
      let numbers = line.split(separator: " ").compactMap { Int32($0) }
      return numbers.count == 2 ? (numbers[0], numbers[1]) : nil
    }
    var ended = pid == 0 ? [] : [pid]
    while let parent = ended.popLast() {
      for child in pairs where child.parent == parent {
        ended.append(child.pid)
        kill(child.pid, SIGKILL)
      }
    }
  }

  func carryOut(_ action: TerminalSession.Action) throws -> TerminalSession.Outcome {
    switch action {
    case .run(let command):
      let status = try type(
        "{ \(command)\n} >\(folder.file("out")) 2>\(folder.file("err")) </dev/null\necho $?\n")
      return outcome("out", "err", status)
    case .start(let command, let job):
      let file = folder.file("job\(job)")
      // In a pipeline, all commands share the job's input and output. A single command is the job itself, so its exit status
      // is the job's.
      let command = command.contains(" | ") ? "{ \(command); }" : command
      // Open the pipe for reading and writing, so that neither end waits for the other.
      _ = try type(
        """
        mkfifo \(file).in; exec \(inputDescriptor(of: job))<>\(file).in
        \(command) >\(file).out 2>\(file).err <\(file).in & pid\(job)=$!; echo 0

        """)
      return .init()
    case .write(let line, let job):
      let quoted = line.replacing("'", with: "'\\''")
      _ = try type("printf '%s\\n' '\(quoted)' >&\(inputDescriptor(of: job)); echo 0\n")
      return .init()
    case .awaitLines(let count, let job):
      return wait("\(count) lines", job) { $0.count { $0 == "\n" } >= count }
    case .awaitText(let text, let job):
      return wait("'\(text)'", job) { $0.contains(text) }
    case .end(let signal, let job):
      let kill = signal.map { "kill -\($0) -- -$pid\(job); " } ?? ""
      let status = try type("\(kill)wait $pid\(job); echo $?\n")
      return outcome("job\(job).out", "job\(job).err", status)
    }
  }

  /// The bash of macOS can't choose a free descriptor itself.
  private func inputDescriptor(of job: Int) -> Int { 30 + job }

  private func type(_ text: String) throws -> Int32 {
    try shell.write(text)
    let line = try Self.line(shell)
    guard let status = Int32(line) else { throw Program.Failure("bash says '\(line)'") }
    return status
  }

  private static func line(_ shell: Conversation) throws -> String {
    let answer = try shell.answer { $0.last == UInt8(ascii: "\n") }
    return String(decoding: answer, as: UTF8.self).trimmingCharacters(in: .newlines)
  }

  private func outcome(_ out: String, _ err: String, _ status: Int32) -> TerminalSession.Outcome {
    .init(stdout: text(out), stderr: text(err), status: status)
  }

  /// The contents of a file. Bytes that aren't UTF-8, as in protobuf messages, are written as escapes.
  private func text(_ file: String) -> String {
    guard let bytes = FileManager.default.contents(atPath: folder.file(file)) else { return "" }
    if let text = String(data: bytes, encoding: .utf8), !text.contains("\0") { return text }
    return bytes.map { byte in
      byte == 0x0a || (0x20..<0x7f).contains(byte)
        ? String(UnicodeScalar(byte)) : "\\x" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
    }.joined()
  }

  private func wait(_ what: String, _ job: Int, until isThere: (String) -> Bool) -> TerminalSession.Outcome {
    let deadline = ContinuousClock.now + timeout / 2
    while !isThere(text("job\(job).out")) {
      guard ContinuousClock.now < deadline else {
        return .init(
          stdout: text("job\(job).out"), stderr: text("job\(job).err"),
          missing: "job %\(job) has not printed \(what) within \(timeout / 2)")
      }
      Thread.sleep(forTimeInterval: 0.005)
    }
    return .init()
  }
}
