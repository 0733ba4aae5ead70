import LineEditing
import ShellCore

/// The prompt: which node is in use, and for an embedded cluster its leader and how many members are up and connected.
///
///     etch:memory>    10.0.0.1:2379>    etch:node-2 5/5>    etch:no leader 4/5>    etch:no quorum 2/5>
///     etch:memory /app/>                in a directory
///     10.0.0.1:2379 (3)>                with three endpoints
///     joe@prod>                         as the user joe, in the context named prod
///     prod 2/3>    prod no quorum 1/3>    prod no answer>    prod via node-c>
struct PromptText {
  var node: Session.Node
  var settings: Settings
  var viewpoint = Viewpoint()
  /// The reason why remote nodes accept no writes; nil if they do.
  var outage: String?
  /// How many remote voters are running, if one is down.
  var runningVoters: String?
  /// The member that is used in place of the configured endpoints.
  var failover: String?
  var isColored: Bool

  var prompt: Prompt {
    let view = viewpoint.shown.isEmpty ? "" : " \(viewpoint.shown)"
    let readOnly = settings.isReadOnly ? " (read-only)" : ""
    let pinned = node.pinnedNode.map { " " + paint("via \($0.escapingControls)", Self.warning) } ?? ""
    return Prompt("\(nodeStatus)\(pinned)\(view)\(readOnly)> ", continuation: "> ", isForCommand: true)
  }

  private var nodeStatus: String {
    if node.isEmbedded, let outage { return paint("etch:\(node.shortName) \(outage)", Self.bad) }
    guard let quorum = node.lab?.quorum else {  // A single embedded node, or a remote cluster.
      if node.isEmbedded { return paint("etch:\(node.shortName)", Self.good) }
      let name = paint(node.shortName, node.style)
      if let outage { return name + " " + paint(outage, Self.bad) }
      let warnings = [runningVoters, failover.map { "via \($0.escapingControls)" }].compactMap(\.self)
      return ([name] + warnings.map { paint($0, Self.warning) }).joined(separator: " ")
    }
    let count = "\(quorum.reachableCount)/\(quorum.voterCount)"
    guard quorum.isReached else { return paint("etch:no quorum \(count)", Self.bad) }
    guard let leader = quorum.leader else { return paint("etch:no leader \(count)", Self.warning) }
    let areAllReachable = quorum.reachableCount == quorum.voterCount
    return paint("etch:\(leader)", Self.good) + " " + paint(count, areAllReachable ? Self.good : Self.warning)
  }

  // SGR codes for bold green, yellow and red.
  private static let good = "1;32"
  private static let warning = "1;33"
  private static let bad = "1;31"

  private func paint(_ text: String, _ sgr: String) -> String { isColored ? "\u{1b}[\(sgr)m\(text)\u{1b}[m" : text }
}

extension PromptText {
  init(_ session: Session, isColored: Bool) {
    self.init(
      node: session.node, settings: session.settings, viewpoint: session.viewpoint, outage: session.outage,
      runningVoters: session.runningVoters, failover: session.failover?.name, isColored: isColored)
  }
}
