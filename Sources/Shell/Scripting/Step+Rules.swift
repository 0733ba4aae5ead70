import ShellCore
import ShellLanguage
import ShellSyntax

extension Block.Step {
  var wantsAnswer: Bool { use == .answer || use == .optionalAnswer }

  /// Throws if the command can't stand in this place of a list or block.
  func check(_ line: Line) throws(ShellError) {
    guard case .success(let parsed) = line.command, parsed.pending?.isPlaceholderValid != false else { return }
    let first = statement.words[0]
    if let reader = parsed.layers.first(where: \.mayReadNextLines), parsed.redirection?.input == nil {
      throw .badArguments(
        "\(reader.command.name) cannot read further lines in a list or block",
        remedy: "give its input as an argument, as a here-document or with `< FILE`", at: first)
    }
    guard use == .answer, !parsed.hasNo else { return }
    let name = parsed.command.name
    let isCondition = statement.position == .condition
    let remedy =
      if name == "get" {
        "test one key with `get KEY`, or a directory with `ls DIR`; without `etcdctl`, --prefix or --missing-ok"
      } else if isCondition {
        "use a command such as `get KEY`, `assert` or `[ … ]`; see `help language conditions`"
      } else {
        "remove the || and what follows: an error stops the script anyway"
      }
    throw .badArguments(
      "this command never answers \"no\", so it cannot stand \(isCondition ? "in a condition" : "before ||")",
      cause: "etch never takes an error, such as an outage, for a \"no\"", remedy: remedy, at: first)
  }
}
