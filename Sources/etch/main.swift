import EtcdShell
import Platform
import ServerProcess
import ShellCore
import ShellFlags

Heap.limitArenasToAddressSpace()

// Read the arguments as bytes, because a key or value on the command line need not be valid UTF-8.
let arguments = (0..<Int(CommandLine.argc)).map { index in
  let argument = CommandLine.unsafeArgv[index]!
  return Array(UnsafeRawBufferPointer(start: argument, count: strlen(argument)))
}
// Without /proc, Swift's runtime finds no arguments. Fail in that case, or any command would do nothing and succeed.
if arguments.isEmpty {
  SystemCalls.write("etch cannot read its arguments, because /proc is not mounted\n", to: STDERR_FILENO)
  exit(1)
}

do {
  // Dispatch crashes unless it can open five descriptors, and the pipe for signal handling needs two more.
  try requireDescriptors(7)
  try ThreadStack.enlargeForTasks()
} catch {
  error.endProcess(status: Shell.status(ofFailure: 1, arguments: arguments))
}

Shell.enableProgramGuards()

var environment: [String: String] = [:]
var entry = environ
while let text = entry.pointee {
  let parts = String(cString: text).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
  if parts.count == 2 { environment[String(parts[0])] = String(parts[1]) }
  entry += 1
}

// Run a server instead of the shell for `etch serve`, or if the program is installed under the name `etcd`.
let words = arguments.map { String(decoding: $0, as: UTF8.self) }
let isEtcd = words.first?.split(separator: "/").last == "etcd"
if isEtcd || words.dropFirst().first == "serve" {
  let command = ServeCommand(
    isEtcd ? .etcd : .etch, version: Version.etch, commandLine: words,
    arguments: Array(words.dropFirst(isEtcd ? 1 : 2)), environment: environment)
  exit(await command.run())
}

InheritedDescriptors.record()
// Hide passwords and other secrets on the command line from the system's list of processes.
ProcessArguments.hide(SecretArguments.starts(in: arguments), in: arguments)
// The shell can't import the server's modules, so it gets the list of server flags from this closure.
let shell = Shell(localNodes: .embedded) {
  ServerFlag.effective.map { flag in
    let kind: Flag.Kind =
      switch flag.kind {
      case .bool: .bool
      case .oneOf(let words): .choice(words)
      default: flag.name.hasSuffix("-file") || flag.name.hasSuffix("-dir") ? .file : .text
      }
    return Flag(ofServer: flag.name, kind, flag.summary)
  }
}
exit(await shell.run(arguments: arguments, environment: environment))
