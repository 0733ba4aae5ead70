import Keyspace
import ShellFlags
import ShellInput
import ShellLanguage
import ShellTerminal
import SystemShell

/// A key or file that a command replaces.
package enum Destination: Hashable, Sendable {
  case key([UInt8])
  case file(String)
}

extension Loop {
  /// Throws if two items would store their results under one name. Commands that write many keys or files check them as
  /// they find them, with `RunningLoop.claim`.
  package func checkDestinations(of items: [Item], in session: Session) async throws {
    guard items.count > 1, sample.layers.contains(where: \.mayReplaceResult) else { return }
    // By hash and position, so that this fits in the room that the list has reserved for each item.
    var writers: [Int: (position: Int, reads: Bool)] = [:]
    for (position, item) in items.enumerated() {
      try Task.checkCancellation()
      session.changeVariables { $0.bind(name, to: item) }
      for layer in (try? session.line(of: self).validCommand().layers) ?? [] {
        // In `get /n | … | put /n`, each item builds on the result of the one before.
        for destination in await layer.destinations(in: session) {
          let reads = layer.source(in: session) == destination
          guard let writer = writers.updateValue((position, reads), forKey: destination.hashValue) else { continue }
          let earlier = items[writer.position]
          if earlier.bytes == item.bytes || (reads && writer.reads) { continue }
          let (shown, remedy) =
            switch destination {
            case .key(let key): (Quoting.quoted(key), Self.remedyForSharedKey(of: item, named: name))
            case .file(let path): ("the file \(Quoting.quoted(path.utf8))", remedyForSharedFile(of: layer))
            }
          throw ShellError.badArguments(
            "\(shown) would be written for \(earlier.shown(in: session)), and replaced for \(item.shown(in: session))",
            cause: "`each` runs the rest of the line once for each item; it has not run any command", remedy: remedy)
        }
      }
    }
  }

  private func remedyForSharedFile(of layer: CommandTable.Parsed) -> String {
    // An export's own file is private, unlike one after `>`.
    guard layer.command.name == "export", layer.systemLine == nil else {
      return ShellError.remedy(forSharedFile: #"$(echo "$\#(name)" | tr / _)"#)
    }
    return """
      save all keys with one `export`, without `each`; or shorten the items, as with `| cut -d/ -f3`, and give \
      each its own file, as in `export /t/$t/ $t.ndjson`
      """
  }

  static func remedyForSharedKey(of item: Item, named name: String) -> String {
    let example = item.bytes.first == DirectoryPath.separator ? "/archive$\(name)" : "/archive/$\(name)"
    return "put the item into the key's name, as in \(example); to combine values, use one pipeline without `each`"
  }
}

extension RunningLoop {
  /// Throws if an earlier item has written the key or file that a `$(…)` has just named. `cp` and `mv` check their own.
  func claimDestinations(of parsed: CommandTable.Parsed, in session: Session) throws(ShellError) {
    let destinations = parsed.ownDestinations(in: session).filter { !parsed.copies && $0 != parsed.source(in: session) }
    for destination in destinations where try !claim(destination) {
      let name =
        switch destination {
        case .key(let key): key
        case .file(let path): Array(path.utf8)
        }
      throw .badArguments(
        "\(Quoting.quoted(name)) has the result of an earlier item", remedy: "give each item a name of its own")
    }
  }
}

extension CommandTable.Parsed {
  fileprivate var copies: Bool { command.parameters.last?.use == .receives }

  fileprivate var mayReplaceResult: Bool {
    copies || storesPipeline || effects.contains(.backsUp) || systemLine?.writesFile == true
  }

  /// The key that the pipeline before `| put` reads.
  fileprivate func source(in session: Session) -> Destination? {
    storesPipeline ? inner?.words(from: session.viewpoint, withTimes: false).first.map { .key($0.bytes) } : nil
  }

  /// Leaves out a name that depends on a `$(…)`, which is checked when it is known.
  fileprivate func destinations(in session: Session) async -> [Destination] {
    var destinations = pending == nil ? ownDestinations(in: session) : []
    guard let line = systemLine else { return destinations }
    for target in line.replacedTargets {
      guard let path = await session.path(of: target, in: line), !SystemLine.isDevice(path) else { continue }
      destinations.append(.file(resolvedPath(path)))
    }
    return destinations
  }

  /// The key and files that the command's words name.
  fileprivate func ownDestinations(in session: Session) -> [Destination] {
    let isFolder = flags.typed.contains { $0.name == "format" && $0.text == Array("folder".utf8) }
    let files = effects.contains([.backsUp, .writesFiles]) && !isFolder ? files.map(\.text) : []
    let keys = replacedKey(in: session).map { [Destination.key($0)] } ?? []
    return keys + files.filter { !SystemLine.isDevice($0) }.map { .file(resolvedPath($0)) }
  }

  private func replacedKey(in session: Session) -> [UInt8]? {
    guard storesPipeline || copies else { return nil }
    let keys = words(from: session.viewpoint, withTimes: false).map(\.bytes)
    if storesPipeline { return keys[0] }
    guard !flags[Scope.prefix], !flags[Scope.directory] else { return nil }
    let directory = DirectoryPath.prefix(of: .init(keys[1]))
    guard keys[1].last == DirectoryPath.separator || session.declaredDirectories.contains(directory) else {
      return keys[1]
    }
    return keys[0].split(separator: DirectoryPath.separator).last.map { Array(directory) + $0 }
  }
}

extension Session {
  /// The name of the file after a `>`; nil if it is unknown, as in a dry run that runs no programs.
  fileprivate func path(of target: SystemToken, in line: SystemLine) async -> String? {
    if let path = target.path(with: variables) { return path }
    if settings.writes.isDryRun { return nil }
    // Ask the system shell for a name such as "$(basename "$k").txt".
    let answer = KeptResult(errors: console, isExact: true)
    let output = Console(sink: answer, to: .redirection())
    let status = try? await run(SystemLine("printf %s " + line.source(of: target)), printingOn: output)
    output.flush()
    return status == ExitStatus.success ? String(decoding: answer.output, as: UTF8.self) : nil
  }
}

extension ShellError {
  /// - Parameter name: a substitution that makes a file's name from the item.
  static func remedy(forSharedFile name: String) -> String {
    "give each item its own file, as in > \"\(name).txt\"; or save all keys with one `export`, without `each`"
  }
}
