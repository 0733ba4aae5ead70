extension Flag {
  /// A flag of `etch serve`, as far as completion scripts need it. The server reads its flags itself.
  package init(ofServer name: String, _ kind: Kind, _ summary: String) {
    self.init(name: name, shorthand: nil, kind: kind, fallback: "", summary: summary, refusal: nil)
  }
}
