import Platform
import Synchronization

/// Kills a program that runs under an etcd lock if etch dies, so that it can't run beside the lock's next holder.
///
/// The guard is an idle `sh` that reads a pipe from etch. Only if that pipe closes does it turn into another etch, which
/// finds and kills the program's processes. Linux's parent-death signal would reach only the program itself.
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
    let console = Console(sink: FileSink())
    let owner = ChildProcess.Owner(console: console) { message in
      console.writeAtOnce("etch has ended while it held a lock: \(message)\n")
    } holdsLock: {
      false
    }
    let tree = ProcessTree(root: nil, tag: String(tag), members: Set(fields.dropFirst().compactMap { pid_t($0) }))
    ProcessStopper(tree, owner: owner).killNow()
    exit(0)
  }

  /// Starts the guard, before the program with this tag. Nil if that is impossible, as without `sh`.
  init?(tag: String) {
    guard Self.isEnabled.load(ordering: .relaxed), let executable = ProcessTable.ownExecutable,
      let pipe = try? ChildProcess.Pipe(for: "sh")
    else { return nil }
    var spawner = ProcessSpawner()
    spawner.redirections = [(STDIN_FILENO, .descriptor(pipe.read)), (STDOUT_FILENO, .emptyInput)]
    guard let id = try? spawner.spawn(["/bin/sh", "-c", Self.script, executable, tag]) else {
      close(pipe.read)
      close(pipe.write)
      return nil
    }
    self.id = id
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
