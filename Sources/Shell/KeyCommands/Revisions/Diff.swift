import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let keysOnly = Flag.bool(
    "keys-only", "with --prefix or --with: only the keys, each after - (removed), + (added) or ~ (changed)")

  private static let source = Flag.file(
    "with", "compare with a source of import: a file, folder, backup or context:NAME")
  static let setsStatus = Flag.bool("exit-code", "end with status 4 if there are differences")

  package static let diff = Command(
    "diff", group: .revisions, summary: "Compares two revisions or keys, or keys and a backup",
    parameters: [
      Parameter("key", .pastKey, optional: true), Parameter("from", .revision, optional: true),
      Parameter("to", .revision, optional: true),
    ],
    flags: Flag.list(Scope.prefix, keysOnly, setsStatus, source) + KeyFileFlags.all,
    details: """
      With a key alone, shows its last change.

      A revision is a number, now, or -N for N revisions back, and may follow the key: /app/port@3. Without a second
      revision, compares with now. These are the same:

        diff /app/port 3 5        diff /app/port@3 /app/port@5

      With --with and a key, the first side is what `import` would read there, and the key is a name as for `import`:

        diff /app/ --with backup.db        diff '/registry/*/shop/' --with context:prod --keys-only

      Without a key, or with --prune, it shows what `import` would change with the same flags. The first side is then
      the cluster:

        diff --with config --into /app --prune --exit-code

      Lines that begin with - are from the first revision, those with + from the second. At the prompt, a time can stand
      for a revision: diff --prefix /app/ 5m shows the changes of the last five minutes.

      On a terminal and with -w yaml, Kubernetes objects are compared as kubectl prints them.
      """,
    examples: [
      "put /app/port 8080", "put /app/port 8081", "diff /app/port", "diff /app/port@2 /app/port@3",
      "diff --prefix /app/ 2 3",
    ], output: .differences
  ) { invocation in
    let isDifferent: Bool
    do {
      isDifferent = try await showDifferences(invocation)
    } catch var error as ShellError where invocation[setsStatus] && error.status == ExitStatus.badFeature {
      // A missing key must not pass for a difference.
      error.status = ExitStatus.error
      throw error
    }
    if isDifferent, invocation[setsStatus] {
      throw ExitAfterReport(status: ExitStatus.badFeature, message: "there are differences")
    }
  }

  /// - Returns: true if there are any.
  private static func showDifferences(_ invocation: Invocation) async throws -> Bool {
    if let path = invocation.given(source) {
      return try await Comparer(invocation: invocation).showDifferences(
        from: Word(path), isPrefix: invocation[Scope.prefix], keysOnly: invocation[keysOnly])
    }
    if invocation.words.isEmpty {
      throw ShellError.badArguments("diff needs a key, or --with", remedy: "usage: \(invocation.command.usage)")
    }
    for flag in Flag.list(KeyFileFlags.strip, KeyFileFlags.prunes) + KeyFileFlags.ofMaps where invocation.isGiven(flag)
    {
      throw ShellError.badArguments("--\(flag.name) needs --with", at: invocation.word(of: flag))
    }
    let (old, new) = try await Comparer(invocation: invocation).sides(isPrefix: invocation[Scope.prefix])
    let differences = Differences(invocation)
    if invocation[Scope.prefix] {
      guard old.key == new.key else {
        throw ShellError.badArguments("--prefix compares one prefix at two revisions", at: invocation.words[1])
      }
      var changes = KeyChanges(KeyRange(prefix: old.key), on: invocation.etcd, from: old.revision, to: new.revision)
      var isDifferent = false
      while let some = try await changes.next() {
        for change in some {
          isDifferent = true
          if invocation[keysOnly] {
            differences.showKey(of: change)
          } else {
            differences.show(change, between: changes.revisions)
          }
        }
      }
      if changes.isEmpty { differences.warnOfEmptyPrefix(old.key) }
      return isDifferent
    }
    let responses = try await invocation.etcd.ranges(
      [old, new].map { side in
        .with {
          $0.key = side.key
          $0.revision = side.revision
        }
      })
    let revision = responses[old.revision == 0 ? 0 : 1].header.revision
    let revisions = (old.revision == 0 ? revision : old.revision, new.revision == 0 ? revision : new.revision)
    let change = KeyChange(key: old.key, old: responses[0].kvs.first, new: responses[1].kvs.first)
    if change.old == nil, change.new == nil {
      throw await invocation.missingKey(old.key, at: revisions.0)
    }
    if !change.isNone { differences.show(change, between: revisions) }
    return !change.isNone
  }
}

/// Finds the two sides of a `diff`.
struct Comparer {
  let invocation: Invocation

  typealias Side = (key: Data, revision: Int64)

  /// Reads what follows the first key and its revision: another revision, another key, or nothing for the present.
  func sides(isPrefix: Bool) async throws -> (Side, Side) {
    let key = invocation.words[0].data
    var sides: [Side] = invocation.given(Revision.start).map { [(key, $0)] } ?? []
    for word in invocation.words.dropFirst() {
      if let typed = TypedRevision(word.bytes, withTimes: invocation.takesTimes) {
        sides.append((key, try await invocation.revision(typed, at: word)))
      } else {
        if sides.isEmpty { sides.append((key, invocation.viewpoint.revision)) }
        let (other, revision) = try await invocation.keyAtRevision(word, of: invocation.command.parameters[1])
        sides.append(
          (
            invocation[Scope.directory] ? DirectoryPath.prefix(of: other) : other,
            revision ?? invocation.viewpoint.revision
          ))
      }
    }
    if sides.isEmpty, !isPrefix {
      let now =
        invocation.viewpoint.revision == 0 ? try await invocation.etcd.currentRevision() : invocation.viewpoint.revision
      sides = [(key, try await invocation.revisionOfPreviousValue(of: key, at: now)), (key, now)]
    }
    guard let first = sides.first, sides.count <= 2 else {
      throw ShellError.badArguments(
        sides.isEmpty ? "diff needs a revision" : "diff compares two revisions, and this is a third",
        remedy: "for example diff \(isPrefix ? "--prefix " : "")\(Quoting.argument(key))@-1", at: invocation.words.last)
    }
    return (first, sides.count == 2 ? sides[1] : (key, invocation.viewpoint.revision))
  }
}
