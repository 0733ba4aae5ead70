import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// Advice on applying a command to many keys with a scope flag (`--prefix` or `-r`), if its line names only one key.
struct ScopeAdvice {
  /// Advice in words; nil if `commands` is the complete correction.
  var remedy: String?
  var commands: [SuggestedCommand] = []
}

extension Invocation {
  /// The position of the argument that `--prefix` applies to; nil if the line can't take that flag.
  var scopeIndex: Int? {
    guard command.flags.contains(where: { $0.role == .scope }) else { return nil }
    return command.parameters.prefix(words.count).firstIndex { [.key, .pastKey, .directory].contains($0.kind) }
  }

  /// True for `diff KEY` and `revert KEY`, which would also need `--rev` to apply to more than one key.
  var lacksRevision: Bool { command.parameters.first?.kind == .pastKey && words.count == 1 && !isGiven(Revision.start) }

  /// Advice for rerunning the command on all keys that `name` selects with a scope flag.
  ///
  /// - Parameters:
  ///   - scope: `--prefix` or `-r`.
  ///   - destination: a new second argument for `cp` and `mv`.
  func adviceToSelect(_ name: Data, with scope: TypedFlag<Bool>, destination: Data? = nil) -> ScopeAdvice {
    let isDirectory = scope === Scope.directory
    guard let index = scopeIndex else {
      let prefix = isDirectory ? DirectoryPath.prefix(of: name) : name
      return ScopeAdvice(commands: [suggestion("get --prefix", keys: [prefix])])
    }
    let flag = isDirectory ? "-r" : "--prefix"
    // The command needs --rev. Suggest `log` rather than `--rev -1`, as the last revision may concern an unrelated key.
    if lacksRevision {
      return ScopeAdvice(
        remedy: "choose a revision from the history, and then use \(flag) and --rev",
        commands: [suggestion("log \(syntax: flag)", keys: [name])])
    }
    var replacements = [index: name]
    if let destination { replacements[1] = destination }
    let lines = correctedLines(adding: [scope.flag], replacing: replacements)
    if lines.isEmpty { return ScopeAdvice(remedy: "to select those keys, use \(flag) with \(quoted(name))") }
    return ScopeAdvice(commands: lines)
  }

  /// Advice for rerunning the command with -r. For `cp` and `mv`, it also spells out the directory's new name.
  func adviceToSelect(directory: Data) async -> ScopeAdvice {
    adviceToSelect(directory, with: Scope.directory, destination: await destination(of: directory))
  }

  /// Advice for a command that already has `--prefix` or `-r`, but whose argument has a missing or extra leading slash.
  func adviceToCorrectSlash(of name: Data) -> ScopeAdvice {
    let typed = words[0].data
    // There is nothing to correct if the name was right, and `--exclude` has left out all of its keys.
    if typed.starts(with: name) { return ScopeAdvice() }
    let corrected = typed.last == DirectoryPath.separator ? DirectoryPath.prefix(of: name) : name
    return adviceToSelect(corrected, with: flags[Scope.directory] ? Scope.directory : Scope.prefix)
  }

  /// The directory's new name in `cp` or `mv`, such as /web/app for `mv /app /web/`; nil to keep the typed name.
  private func destination(of directory: Data) async -> Data? {
    let slash = DirectoryPath.separator
    // The destination must end in a slash, and its last segment must not already be the directory's name.
    guard command.parameters.last?.use == .receives, let destination = words.last?.data, destination.last == slash,
      let name = directory.split(separator: slash).last, name != destination.split(separator: slash).last
    else { return nil }
    // As in Unix, `mv /app/ /web/` renames the directory unless /web/ exists.
    if words[0].bytes.last == slash, !session.declaredDirectories.contains(destination),
      (try? await etcd.isDirectoryEmpty(destination)) == true
    {
      return nil
    }
    return destination + name
  }
}
