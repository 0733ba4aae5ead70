import Keyspace
import ShellLanguage

extension Guards {
  /// Throws for `/tenants/$t/quota` if `$t` is `/tenants/a/`, because the line takes the item for a short name.
  func checkListedNames(in parsed: CommandTable.Parsed) throws(ShellError) {
    let slash = DirectoryPath.separator
    for index in parsed.words.indices where !parsed.words[index].itemParts.isEmpty {
      let word = parsed.words[index]
      let parameter = parsed.command.parameter(at: index)
      guard parameter.isKey || parameter.kind == .directory else { continue }
      for part in word.itemParts where part.kind != .text {
        guard word.bytes[..<part.range.lowerBound].last == slash, word.bytes[part.range].first == slash else {
          continue
        }
        throw .badArguments(
          "the item is a full name, so \(parsed.command.name) would use \(word.shown), with two slashes",
          remedy: "begin the name with the item, as in $NAME/quota; or leave out the slash, as in /archive$NAME",
          at: word)
      }
    }
  }
}
