import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  package static let keys = Command(
    "keys", group: .navigation, summary: "Lists key names by prefix or pattern",
    parameters: [Parameter.prefix(optional: true).asPattern],
    details: """
      Lists the keys that begin with a prefix. Without an argument, lists all keys under the current directory.

      An argument with wildcards is a pattern that must match the whole key, as in Redis: * matches any text, including
      slashes, ? matches one byte, and [a-z] matches one byte in that range. With --prefix or -r, these characters have
      no special meaning. It is not an error if no keys match.
      """,
    examples: ["put /app/port 8080", "keys /app/", "keys '*port'"], effects: .readsKeys, output: .records,
    listsItems: { _ in true }
  ) { invocation in
    let text = invocation.directory(at: 0)
    let wordWithItem = invocation.words.first { !$0.itemParts.isEmpty }  // The wildcards of an item are data.
    let pattern = KeyPattern(
      wholeKey: wordWithItem?.patternWithLiteralItems ?? Array(text),
      in: wordWithItem == nil ? invocation.viewpoint.directory : [],
      crossesSlashes: true)
    let isPattern = (pattern.hasWildcards && !invocation[Scope.prefix]) || invocation.isPattern(at: 0)
    let filter = invocation.filter
    var listing = Listing(["key"], by: invocation)
    var exclusions = filter
    exclusions.patterns = []  // The scan only excludes. The loop matches the patterns, so that * can match slashes.
    var pages = try await invocation.scan(
      KeyRange(prefix: isPattern ? pattern.head : text), exclusions, keysOnly: true)
    while let page = try await pages.next() {
      for kv in page where !isPattern || pattern.matches(kv.key) || filter.match(in: kv.key) != nil {
        listing.add(kv.key)
      }
    }
    try await listing.end()
    guard listing.isEmpty else { return }
    if isPattern {
      invocation.hint("no keys match \(Quoting.shown(Array(text)))")
      await invocation.hintAtKeysOutside(pattern.head)
    } else {
      await invocation.hintAtEmptyResult("no keys found", under: text)
    }
  }
}
