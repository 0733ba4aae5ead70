/// The facts about a line that its words don't show. They belong to the line and not to the session's settings, because
/// a background job outlives its line.
package struct LineContext: Sendable {
  package enum Syntax: Sendable {
    case own
    /// Written for Bash, as `etch get /a` or `etcdctl get /a`.
    case etchInBash, etcdctlInBash
  }

  package let syntax: Syntax
  /// True for the part of the line before `| put KEY`.
  package let feedsPut: Bool

  package init(_ syntax: Syntax = .own, feedsPut: Bool = false) {
    self.syntax = syntax
    self.feedsPut = feedsPut
  }

  package var isForEtcdctl: Bool { syntax == .etcdctlInBash }
}
