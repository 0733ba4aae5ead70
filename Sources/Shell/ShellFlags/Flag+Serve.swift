extension Flag {
  /// Describes a flag of `etch serve` for help and completion scripts. The server parses its flags itself.
  package init(ofServer name: String, _ kind: Kind, _ summary: String) {
    self.init(name: name, shorthand: nil, kind: kind, fallback: "", summary: summary, refusal: nil)
  }
}
