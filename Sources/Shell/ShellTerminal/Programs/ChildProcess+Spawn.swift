import Platform
import ShellLanguage

extension ChildProcess {
  package enum Input {
    /// This process's own input, unless the program's output is captured.
    case own
    /// The terminal, even then.
    case terminal
    /// No input. Used if this process reads a script, whose further lines are not for the program.
    case nothing
    /// The reading end of a pipe, which is closed here.
    case pipe(Int32)
  }

  /// True if the program exists, in PATH or at this path.
  package static func isInstalled(_ program: String, path: String? = nil) -> Bool {
    if program.contains("/") { return access(program, X_OK) == 0 }
    let directories = path ?? getenv("PATH").map { String(cString: $0) } ?? ""
    return directories.split(separator: ":").contains { access("\($0)/\(program)", X_OK) == 0 }
  }

  struct Pipe {
    let read: Int32
    let write: Int32

    /// - Parameter program: the program to name in the error message.
    init(for program: String) throws(ShellError) {
      var ends: [Int32] = [0, 0]
      guard pipe(&ends) == 0 else {
        let reason = SystemCalls.errorText()
        throw ShellError("cannot run \(program): \(reason)")
      }
      for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
      read = ends[0]
      write = ends[1]
    }
  }

  /// - Parameters:
  ///   - output: receives the program's output; closed here.
  ///   - withErrors: whether it receives standard error, too.
  static func spawn(
    _ words: [String], environment: [String], output: Int32?, withErrors: Bool, input: Input
  ) throws(ShellError) -> pid_t {
    defer {
      if let output { close(output) }
      if case .pipe(let end) = input { close(end) }
    }
    var spawner = ProcessSpawner()
    spawner.environment = environment
    spawner.keptDescriptors = InheritedDescriptors.all
    // A shell can't trap a signal that it inherits as ignored, and these report a failure within a pipeline.
    spawner.restoredSignals += [SIGUSR1, SIGUSR2]
    switch input {
    case .own, .terminal: break
    case .nothing: spawner.redirections.append((STDIN_FILENO, .emptyInput))
    case .pipe(let end): spawner.redirections.append((STDIN_FILENO, .descriptor(end)))
    }
    if let output {
      spawner.redirections.append((STDOUT_FILENO, .descriptor(output)))
      if withErrors { spawner.redirections.append((STDERR_FILENO, .descriptor(output))) }
    }
    do {
      return try spawner.spawn(words)
    } catch {
      throw ShellError("cannot run \(words[0]): \(error.reason)")
    }
  }

  /// This process's environment with the added variables, which replace those of the same name.
  package static func environment(adding variables: [(String, String)]) -> [String] {
    var result = variables.map { "\($0)=\($1)" }
    var pointer = environ
    while let entry = pointer.pointee {
      let text = String(cString: entry)
      if !variables.contains(where: { name, _ in text.hasPrefix("\(name)=") }) { result.append(text) }
      pointer += 1
    }
    return result
  }
}
