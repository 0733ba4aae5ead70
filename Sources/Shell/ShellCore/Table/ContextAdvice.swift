import Connections
import ShellLanguage

/// Remedies for people who expect `context` to have subcommands, as in Docker and kubectl.
package enum ContextAdvice {
  package static let savingVerbs = ["save", "add", "create", "new", "set"]

  package static func saving(_ connection: Connection, as name: Word) -> String {
    let words = ([name.text] + connection.flags.joined()).map { Quoting.quoted($0.utf8) }
    return "to save this connection, add `context \(words.joined(separator: " "))` to ~/.etchrc"
  }

  static func remedy(forSingleCommand name: String) -> String? {
    guard name == "context" || name == "use" else { return nil }
    return """
      define contexts with `context` lines in ~/.etchrc, list them with `etch -c use`, and select one with \
      `etch --context NAME`
      """
  }

  /// For a verb that was taken for the name of a new context.
  package static func listing(insteadOf name: Word) -> String? {
    ["list", "ls", "show"].contains(name.text) ? "to list the contexts, run `use`" : nil
  }

  static func remedy(forVerb verb: String, name: Word) -> String? {
    switch verb {
    case "use", "switch": "type `use \(name.shown)` at the prompt, or start etch with `--context \(name.shown)`"
    case _ where savingVerbs.contains(verb):
      "add `context \(name.shown)`, followed by the connection flags, to ~/.etchrc"
    default: nil
    }
  }
}
