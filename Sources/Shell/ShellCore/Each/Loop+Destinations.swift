import Keyspace
import ShellFlags
import ShellInput
import ShellLanguage
import ShellTerminal
import SystemShell

/// A key or file that a command replaces.
private enum Destination: Hashable {
  case key([UInt8])
  case file(String)
}

extension Loop {
  /// Throws if two items would store their results under one name. `cp` and `mv` check the keys that they put into a
  /// directory as they find them.
  package func checkDestinations(of items: [Item], in session: Session) async throws {
    guard items.count > 1, sample.layers.contains(where: \.mayReplaceResult) else { return }
    var writers: [Destination: Item] = [:]
    for item in items {
      try Task.checkCancellation()
      session.changeVariables { $0.bind(name, to: item) }
      for layer in (try? session.line(of: self).validCommand().layers) ?? [] {
        for destination in await layer.destinations(in: session) {
          guard let earlier = writers.updateValue(item, forKey: destination), earlier.bytes != item.bytes else {
            continue
          }
          let (shown, remedy) =
            switch destination {
            case .key(let key): (Quoting.quoted(key), ShellError.remedyForSharedKey)
            case .file(let path): ("the file \(Quoting.quoted(path.utf8))", ShellError.remedyForSharedFile)
            }
          throw ShellError.badArguments(
            "\(shown) would be written for \(earlier.shown(in: session)), and replaced for \(item.shown(in: session))",
            cause: "`each` runs the rest of the line once for each item; it has not run any command", remedy: remedy)
        }
      }
    }
  }
}

extension CommandTable.Parsed {
  private var copies: Bool { command.parameters.last?.use == .receives }

  fileprivate var mayReplaceResult: Bool {
    copies || storesPipeline || effects.contains(.backsUp) || systemLine?.writesFile == true
  }

  fileprivate func destinations(in session: Session) async -> [Destination] {
    var files = effects.contains([.backsUp, .writesFiles]) ? files.map(\.text) : []
    if let line = systemLine {
      for target in line.outline.commands.flatMap({ $0.targets(onlyReplaced: true) }) {
        if let path = await session.path(of: target, in: line) { files.append(path) }
      }
    }
    let keys = replacedKey(in: session).map { [Destination.key($0)] } ?? []
    return keys + files.filter { !$0.hasPrefix("/dev/") }.map { .file(resolvedPath($0)) }
  }

  private func replacedKey(in session: Session) -> [UInt8]? {
    let keys = words(from: session.viewpoint, withTimes: false).map(\.bytes)
    if storesPipeline {  // `get /n | … | put /n` builds on the earlier result.
      return inner?.words(from: session.viewpoint, withTimes: false).first?.bytes == keys[0] ? nil : keys[0]
    }
    guard copies, !flags[Scope.prefix], !flags[Scope.directory], keys[1].last != DirectoryPath.separator else {
      return nil
    }
    return session.declaredDirectories.contains(DirectoryPath.prefix(of: .init(keys[1]))) ? nil : keys[1]
  }
}

extension Session {
  /// The name of the file after a `>`. Nil if it can't be known without the effects of running the line.
  fileprivate func path(of target: SystemToken, in line: SystemLine) async -> String? {
    if target.variables.allSatisfy({ variables.values[$0.name] != nil && !line.sets($0.name) }),
      let path = target.path(with: variables)
    {
      return path
    }
    // Ask the system shell for a name such as "$(basename "$k").txt".
    let question = SystemLine("printf %s " + String(decoding: Array(line.text.utf8)[target.range], as: UTF8.self))
    let names = question.outline.tokens.flatMap(\.variables).map(\.name)
    guard question.outline.commands.allSatisfy(\.isFilter), !question.writesFile, !names.contains(where: line.sets),
      !settings.writes.isDryRun || settings.writes.runsKeptPrograms
    else { return nil }
    let answer = KeptResult(errors: console, isExact: true)
    let output = Console(sink: answer, to: .redirection())
    guard (try? await run(question, printingOn: output)) == ExitStatus.success else { return nil }
    output.flush()
    return String(decoding: answer.output, as: UTF8.self)
  }
}

extension ShellError {
  package static let remedyForSharedKey =
    "put the item into the key's name, as in /archive$NAME; to combine values, use one pipeline without `each`"
  static let remedyForSharedFile =
    #"give each item its own file, as in > "$(basename "$NAME").txt"; for one file with all keys, use `export`"#
}
