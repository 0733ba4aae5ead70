enum Comparison {
  /// Gives the releases that the two servers report the same name: theirs is older than the one that ours follows.
  static func namingRelease(in text: String) -> String {
    text.replacing(/\b3\.5\.[1-9]\d*\b/, with: "RELEASE")
  }
}
