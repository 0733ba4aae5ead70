import Keyspace
import ShellLanguage

extension Guards {
  /// Throws for `/tenants/$t/quota` if `$t` is `/tenants/a/`, because the line takes the item for a short name.
  /// Also throws if it takes a whole row of a listing for a name.
  func checkListedNames(in parsed: CommandTable.Parsed) throws(ShellError) {
    let slash = DirectoryPath.separator
    for index in parsed.words.indices where !parsed.words[index].itemParts.isEmpty {
      let word = parsed.words[index]
      let parameter = parsed.command.parameter(at: index)
      guard parameter.isKey || parameter.kind == .directory else { continue }
      if word.itemParts.contains(where: { $0.kind == .row }) {
        throw .badArguments(
          "the item is a whole row, and not a name",
          remedy: "pick the name with a filter such as cut, awk or jq, or pipe a listing directly to `each`", at: word)
      }
      for part in word.itemParts where part.kind.isFullName {
        guard word.bytes[..<part.range.lowerBound].last == slash, word.bytes[part.range].first == slash else {
          continue
        }
        throw .badArguments(
          "the item is a full name, so \(parsed.command.name) would use \(word.shown), with two slashes",
          remedy: """
            if the loop expects a short name, use $(basename "$NAME") wherever it has the item; otherwise, write \
            $NAME/quota or /archive$NAME
            """,
          at: word)
      }
    }
  }
}
