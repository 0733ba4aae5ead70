import Platform
import ShellLanguage
import Synchronization

/// Kills a program that runs under an etcd lock if etch dies, so that it can't run beside the lock's next holder.
///
/// The guard is an idle `sh` that reads a pipe from etch. Only if that pipe closes does it turn into another etch, which
/// finds and kills the program's processes. Linux's parent-death signal would reach only the program itself. Without
/// `sh`, that etch waits from the start, which takes more memory, and which `pkill etch` would end too.
package struct ProgramGuard: Sendable {
  /// Holds the program's tag and PID in the etch that a guard turns into.
  private static let variable = "ETCH_ORPHANED_PROGRAM"
  /// The guard must survive the signals that a terminal or a supervisor sends to etch's whole process group.
  private static let script = #"trap '' INT TERM HUP QUIT; read id; read rest; \#(variable)="$1 $id" exec "$0""#
  /// False in an executable that would not know what a guard asks of it.
  private static let isEnabled = Atomic(false)

  private let id: pid_t
  private let pipe: ChildProcess.Pipe

  /// Call this at startup. If a guard has started this process, kills the guarded program and exits.
  package static func enableOrTakeOver() {
    guard let fields = getenv(variable).map({ String(cString: $0).split(separator: " ") }), let tag = fields.first
    else {
      return isEnabled.store(true, ordering: .relaxed)
    }
    // This waits until etch has ended, unless `sh` has done so already.
    let input = SystemCalls.rest(of: STDIN_FILENO, stoppingBeyond: .small) ?? []
    let ids = fields.dropFirst() + String(decoding: input, as: UTF8.self).split(separator: "\n")
    let console = Console(sink: FileSink())
    let owner = ChildProcess.Owner(console: console) { message in
      console.writeAtOnce("etch has ended while it held a lock: \(message)\n")
    } holdsLock: {
      false
    }
    let tree = ProcessTree(root: nil, tag: String(tag), members: Set(ids.compactMap { pid_t($0) }))
    ProcessStopper(tree, owner: owner).killNow()
    exit(0)
  }

  /// Starts the guard, before the program with this tag. Nil in an executable that has no guards.
  init?(for program: String, tag: String) throws(ShellError) {
    guard Self.isEnabled.load(ordering: .relaxed) else { return nil }
    let executable = ProcessTable.ownExecutable ?? CommandLine.arguments[0]
    let pipe = try ChildProcess.Pipe(for: program)
    var spawner = ProcessSpawner()
    spawner.redirections = [(STDIN_FILENO, .descriptor(pipe.read)), (STDOUT_FILENO, .emptyInput)]
    do {
      if let shell = try? spawner.spawn(["/bin/sh", "-c", Self.script, executable, tag]) {
        id = shell
      } else {
        spawner.environment = ChildProcess.environment(adding: [(Self.variable, tag)])
        spawner.blockedSignals = [SIGINT, SIGTERM, SIGHUP, SIGQUIT]  // Like the trap in the script.
        id = try spawner.spawn([executable])
      }
    } catch {
      close(pipe.read)
      close(pipe.write)
      throw ShellError(
        "cannot run \(program) under a lock",
        cause: "the process that stops it if etch dies could not be started: \(error.reason)")
    }
    self.pipe = pipe
  }

  /// Tells the guard the program's PID, because a program can remove the tag from its environment.
  func watch(_ program: pid_t) { SystemCalls.write("\(program)\n", to: pipe.write) }

  func dismiss() {
    kill(id, SIGKILL)
    _ = ProcessTable.reap(id)
    close(pipe.read)
    close(pipe.write)
  }
}
