import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// What the user may have meant by a key that does not exist.
struct KeyHint {
  var text: String
  var commands: [SuggestedCommand] = []
  /// The hint as part of the error message, which `assert --fails-with` can match and which must not change.
  fileprivate var matchableText: String
}

extension Invocation {
  /// The error for a key that doesn't exist. On a terminal, it names the key as typed, and a similar one that exists.
  /// Scripts get the text of etcdctl v2, which they may search for.
  ///
  /// - Parameters:
  ///   - revision: the store's, for the text of etcdctl v2.
  ///   - isDirectory: true if keys below this name were expected.
  func missingKey(_ key: Data, at revision: Int64, isDirectory: Bool = false) async -> ShellError {
    if let index = words.indices.first(where: { isPattern(at: $0) && words[$0].data == key }) {
      return noMatch(for: words[index])
    }
    let forScript = V2Error.keyNotFound(key).error(at: revision, word: words.first)
    // The search for a similar key costs further requests.
    guard audience == .person || Command.isFailureExpected else { return forScript }
    let forPerson = await missingKeyWithHint(key, isDirectory: isDirectory)
    var error = audience == .person ? forPerson : forScript
    error.otherWordings = forScript.wordings + forPerson.wordings
    return error
  }

  private func missingKeyWithHint(_ key: Data, isDirectory: Bool) async -> ShellError {
    let name = quoted(key)
    var error = ShellError(
      "no key \(name)", plainly: "key \(name) not found", status: ExitStatus.conditionFailed,
      at: words.first)
    if flags[Scope.prefix] {
      error.message = "no key begins with \(name)"
      error.plainMessage = error.message
    } else if isDirectory {
      error.message = "\(quoted(DirectoryPath.prefix(of: key))) is empty"
      error.plainMessage = error.message
    }
    if let hint = await similarKey(to: key) {
      error.message += "; \(hint.matchableText)"
      error.plainMessage? += "; \(hint.text)"
      error.commands = hint.commands
    } else if !isDirectory, let other = await misspelledKey(for: key) {
      error.plainMessage? += "; did you mean \(quoted(other))?"
    } else if isAttended, String(decoding: key, as: UTF8.self).contains(/\{[^{}]*,[^{}]*\}/) {
      error.remedy = "etch does not expand braces, so write out each name"
    }
    return error
  }

  /// Explains a miss of a name whose wildcards were taken literally.
  func wildcardHint(for key: Data) async -> KeyHint? {
    guard filter.patterns.isEmpty else { return nil }
    // Where wildcards work, this one may be quoted on purpose, and no pasted command may delete the key's neighbours.
    let offersPrefix = key.last == UInt8(ascii: "*") && !(session.expandsPatterns && command.effects.writes)
    if offersPrefix, let hint = await prefixHint(for: key) { return hint }
    return await quotingHint(for: key)
  }

  /// Says so if the name would match keys as a pattern, which its quotes have prevented.
  private func quotingHint(for key: Data) async -> KeyHint? {
    let pattern = KeyPattern(wholeKey: Array(key))
    guard session.isAttended, pattern.hasWildcards, words.contains(where: { $0.origin == .quoted }) else { return nil }
    let request = RangeRequest(KeyRange(prefix: pattern.head), at: viewpoint.revision) {
      $0.keysOnly = true
      $0.limit = 1000
    }
    guard let kvs = try? await etcd.range(request).kvs, !kvs.contains(where: { $0.key == key }),
      kvs.contains(where: { pattern.match(in: $0.key) != nil })
    else { return nil }
    let text = "wildcards in quotes are ordinary characters; without the quotes, this pattern matches keys"
    return KeyHint(text: text, matchableText: text)
  }

  /// The command for keys that begin with the text before a final `*`.
  private func prefixHint(for key: Data) async -> KeyHint? {
    let range = KeyRange(prefix: key.dropLast())
    let request = RangeRequest(range, at: viewpoint.revision) { $0.countOnly = true }
    guard let count = try? await etcd.range(request).count, count > 0 else { return nil }
    let verb = count == 1 ? "begins" : "begin"
    let fact = "\(keyCount(Int(count))) \(verb) with \(quoted(key.dropLast()))"
    let line = line(forPrefix: key.dropLast())
    return KeyHint(
      text: "* is not a wildcard here, but \(fact)", commands: [line.command], matchableText: "\(fact): \(line.text)")
  }

  /// The line that applies this command to a prefix, or reads the prefix if the command takes none.
  private func line(forPrefix prefix: Data, as flag: String = "--prefix") -> (command: SuggestedCommand, text: String) {
    let index = command.parameters.firstIndex { [.key, .pastKey, .directory].contains($0.kind) }
    guard command.flags.contains(where: { $0.role == .scope }), let index, index < words.count else {
      return (suggestion("get --prefix", keys: [prefix]), "get --prefix \(Quoting.argument(prefix))")
    }
    var words = words
    words[index].bytes = Array(prefix)
    let needsRevision = command.parameters[index].kind == .pastKey && !isGiven(Revision.start)
    let revision = flags.given(Revision.start) ?? (needsRevision ? -1 : nil)
    var start: SuggestedCommand = "\(syntax: command.name) \(flag)"
    if let revision { start = "\(start) --rev \(revision)" }
    let text = "\(start.text) \(Quoting.arguments(words))"
    if let limit = flags.given(Command.replacedRevision) { start = "\(start) --if-rev \(limit)" }
    if flags[DryRun.flag] { start = "\(start) --dry-run" }
    guard command.syntax == .programAfterDashes, let keyCount = wordsBeforeDashes else {
      return (suggestion(start, keys: words.map(\.data)), text)
    }
    let watch = suggestion(start, keys: words[..<keyCount].map(\.data))
    return ("\(watch) -- \(arguments: words[keyCount...].map(\.text))", text)
  }

  /// The line that applies this command to a directory. With -r, `cp` and `mv` need the directory's full new name.
  func recursiveLine(for directory: Data) async -> SuggestedCommand {
    let slash = DirectoryPath.separator
    let asTyped = line(forPrefix: directory, as: "-r").command
    guard command.parameters.last?.use == .receives, let destination = words.last?.data, destination.last == slash,
      let name = directory.split(separator: slash).last, name != destination.split(separator: slash).last
    else { return asTyped }
    // As in Unix, `mv /app/ /web/` renames the directory unless /web/ exists.
    if words[0].bytes.last == slash, !session.declaredDirectories.contains(destination),
      (try? await etcd.isDirectoryEmpty(destination)) == true
    {
      return asTyped
    }
    return replacingArgument(at: 1, with: destination + name).line(forPrefix: directory, as: "-r").command
  }

  /// Tells a person who has named a directory where a key was meant.
  func hintAtDirectory(_ key: Data) async {
    let directory = DirectoryPath.prefix(of: key)
    guard !key.isEmpty, (try? await etcd.isDirectoryEmpty(directory)) == false,
      (try? await etcd.pairs(of: [key]).isEmpty) == true
    else { return }
    inform(
      "\(quoted(key)) is a directory; use --prefix to select the keys in it",
      run: [line(forPrefix: directory).command])
  }

  /// A key in the same directory whose name differs by a typing mistake.
  private func misspelledKey(for key: Data) async -> Data? {
    let name = Data(key.reversed().prefix { $0 != DirectoryPath.separator }.reversed())
    // Any two short names look alike.
    guard showsExtras, name.count >= 4 else { return nil }
    let directory = Data(key.dropLast(name.count))
    // The first letter is rarely wrong, and keeps the range small.
    let request = RangeRequest(KeyRange(prefix: directory + name.prefix(1)), at: viewpoint.revision) {
      $0.keysOnly = true
      $0.limit = 200
    }
    guard let kvs = try? await etcd.range(request).kvs else { return nil }
    let names = kvs.filter { $0.key != key }.compactMap {
      String(validating: $0.key.dropFirst(directory.count), as: UTF8.self)
    }
    return NearMiss.best(for: String(decoding: name, as: UTF8.self), among: names).map { directory + $0.utf8 }
  }

  /// Finds the directory of the same name, or a name that differs only in its first or last slash.
  private func similarKey(to key: Data) async -> KeyHint? {
    if let hint = await wildcardHint(for: key) { return hint }
    let slash = DirectoryPath.separator
    let other = key.first == slash ? key.dropFirst() : Data([slash]) + key
    let names = [key, Data(other)].map { $0.last == slash ? Data($0.dropLast()) : $0 }
    if names.contains(where: \.isEmpty) { return nil }
    let requests = names.flatMap { name in
      [KeyRange(key: name), KeyRange(prefix: DirectoryPath.prefix(of: name))].map { range in
        RangeRequest(range, at: viewpoint.revision) { $0.countOnly = true }
      }
    }
    // A user who may not read these keys gets the plain error.
    guard let counts = try? await etcd.ranges(requests).map({ Int($0.count) }) else { return nil }
    for (index, name) in names.enumerated() {
      if counts[2 * index] > 0 {
        return KeyHint(text: "did you mean \(quoted(name))?", matchableText: "there is \(Quoting.quoted(name))")
      }
      let count = counts[2 * index + 1]
      let directory = DirectoryPath.prefix(of: name)
      if count > 0 {
        var offer = (
          command: suggestion("get --prefix", keys: [directory]),
          text: "ls \(Quoting.argument(name)), get --prefix \(Quoting.argument(directory))"
        )
        if command.group == .navigation { offer.command = suggestion("ls", keys: [name]) }
        if command.parameters.first?.kind == .key, command.name != "get",
          command.flags.contains(where: { $0.role == .scope })
        {
          offer = line(forPrefix: name, as: "-r")
        }
        if command.effects.writes, command.flags.contains(where: { $0.role == .scope }) {
          offer.command = await recursiveLine(for: name)
        }
        return KeyHint(
          text: "\(quoted(directory)) is a directory with \(keyCount(count))", commands: [offer.command],
          matchableText: "\(Quoting.quoted(directory)) holds \(keyCount(count)): \(offer.text)")
      }
    }
    return nil
  }
}

extension Quoting {
  /// Several words in a line to type, after the command and its flags.
  fileprivate static func arguments(_ words: [Word]) -> String {
    let dashes = words.contains { $0.bytes.first == UInt8(ascii: "-") } ? ["--"] : []
    return (dashes + words.map { quoted($0.bytes) }).joined(separator: " ")
  }
}
