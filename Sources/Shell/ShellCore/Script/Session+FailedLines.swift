import Keyspace
import ShellLanguage

// With `--keep-going`, the lines after a failed `use`, `cd` or `let` must not run as if that line had worked.
extension Session {
  /// Withdraws the cluster, directory or variable that a failed line was to replace.
  package func recordFailure(of line: Line) {
    guard settings.keepsGoing else { return }
    if let name = line.assignedName { changeVariables { $0.remove(name) } }
    let innermost = (try? line.command.get())?.layers.last?.command
    guard let command = innermost ?? table.command(namedIn: line.words, globals: table.commonFlags) else { return }
    if command.name == "cd" { viewpoint.lineOfFailedChange = line.statement.line }
    guard command.effects.contains(.connects) else { return }
    script.nodeDoubt = .failedSwitch(
      ShellError(
        "the command was not run, because it would still use \(node.name)",
        cause: "`\(command.name)` failed in line \(line.statement.line)"))
  }

  /// Lets typed lines run after a sourced file has failed, because the prompt shows the cluster and the directory.
  func forgetFailedSwitches() {
    if case .failedSwitch = script.nodeDoubt { script.nodeDoubt = nil }
    viewpoint.lineOfFailedChange = nil
  }
}

extension CommandTable.Parsed {
  /// False if the command names only absolute keys, or none.
  var mayUseCurrentDirectory: Bool {
    guard context.syntax == .own else { return false }
    if command.syntax == .requests || command.syntax == .comparisons { return inner == nil }
    let nameKinds: [Parameter.Kind] = [.key, .pastKey, .directory]
    var names = words.indices.filter { nameKinds.contains(command.parameter(at: $0).kind) }.map { words[$0].bytes }
    names += flags.inOrder(command.flags.filter { $0.kind == .key }).map(\.value.bytes)
    // Without a name, a command such as `ls` uses the current directory.
    if names.isEmpty { return command.parameters.contains { nameKinds.contains($0.kind) } && command.name != "cd" }
    return names.contains { $0.first != DirectoryPath.separator }
  }
}
