import Scripting
import ShellCore
import ShellFlags
import ShellSyntax

/// Decides whether a command of a loop can run before the user has confirmed it, because it has no lasting effect
/// except on keys.
package struct LoopPreview {
  private let session: Session

  private static let groups: Set<Command.Group> = [.keys, .navigation, .revisions, .v2, .session]
  private static let effects: Effects = [.readsKeys, .writesKeys, .readsFiles, .readsInput, .runsLines, .configures]

  package init(session: Session) { self.session = session }

  /// Also looks into the file of a `source`.
  package func isPossible(for parsed: CommandTable.Parsed) async -> Bool {
    guard parsed.command.name == "source" else { return changesOnlyKeys(parsed) }
    guard parsed.redirection == nil, parsed.words[0].valueParts.isEmpty, parsed.pending == nil,
      !session.isSpecialFile(sourcing: parsed.words[0]), let reader = try? session.reader(sourcing: parsed.words[0])
    else { return false }
    reader.use(session.systemLineRule)
    let settings = session.settings
    do {
      while let statement = try await reader.nextStatement() {
        // A condition may no longer hold after the question.
        if var blocks = BlockReader(for: statement, session.parser), try blocks.add(statement)?.isCommand != true {
          return false
        }
        guard changesOnlyKeys(try Line(statement, session.table, settings).command.get()) else { return false }
      }
      return true
    } catch {
      return false
    }
  }

  /// - Parameter isStored: true if a program only computes a value, and so may run, as in an atomic script.
  func changesOnlyKeys(_ parsed: CommandTable.Parsed, isStored: Bool = false) -> Bool {
    var isStored = isStored
    for layer in parsed.layers {
      if let pending = layer.pending {
        guard pending.isPlaceholderValid, let commands = pending.allCommands,
          commands.allSatisfy({ changesOnlyKeys($0, isStored: true) })
        else { return false }
      }
      let command = layer.command
      // `exit` would drop the writes, `cd` would outlast a no, `log` needs the real history, and an alias may be anything.
      let isExcluded = ["source", "each", "exit", "log", "alias", "cd"].contains(command.name)
      // A condition may no longer hold after the question, and the overlay's revisions are not the real ones.
      let hasCondition = command.syntax == .requests || command.syntax == .comparisons
      let format = layer.flags.given(GlobalFlags.format) ?? session.settings.format
      let showsRevision = layer.effects.writes && (isStored || format != .simple)
      // A pause or a wait expects the earlier writes to have reached the cluster.
      let waits =
        ["sleep", "repeat"].contains(command.name)
        || command.flags.contains { $0.name == "within" && layer.flags.isGiven($0) }
      let effects = isStored ? layer.effects.subtracting(.runsPrograms) : layer.effects
      // A "no" can't undo what a program has done, such as changing a password.
      let isFilter = layer.context.feedsPut && !command.runsSystemLine
      let mayAct = !isFilter && !layer.externalPrograms.allSatisfy(\.onlyComputes)
      guard !isExcluded, !mayAct, !hasCondition, !showsRevision, !waits, Self.groups.contains(command.group),
        effects.isSubset(of: Self.effects),
        isStored || layer.externalPrograms.isEmpty, !layer.allEffects.contains(.writesFiles)
      else { return false }
      if command.syntax == .assignment || layer.storesPipeline { isStored = true }
    }
    return true
  }
}
