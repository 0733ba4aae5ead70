import EtcdAPI
import Keyspace
import ShellLanguage
import ShellOutput
import ShellTerminal

// `--dry-run` and `--atomic`: the script runs on an overlay, which is shown or committed in the end.
extension Session {
  package typealias ShowDifferences = @Sendable ([KeyChange], _ revisions: (old: Int64, new: Int64)) -> Void

  /// The number of commands and programs that a dry run has left out so far.
  package var skippedCount: Int { script[\.skippedCount] }

  /// Throws if the script is atomic, and the command does something that no transaction can contain.
  ///
  /// - Parameter isKept: true if `let` keeps the output. Such a program is run for its result, and not for an effect.
  func checkAtomic(_ parsed: CommandTable.Parsed, isKept: Bool) throws(ShellError) {
    guard settings.isAtomic else { return }
    let effects = parsed.effects
    let reason =
      if effects.contains(.administers) {
        "a transaction can change only keys"
      } else if !effects.isDisjoint(with: [.keepsRunning, .waits]) {
        "the script reads a single revision, and sees no changes"
      } else if effects.contains(.runsPrograms), !isKept {
        "what a program does can't be taken back"
      } else {
        String?.none
      }
    guard let reason else { return }
    throw ShellError(
      "\(parsed.command.name) cannot be part of an atomic script", cause: reason,
      remedy: "run it before or after the script", status: ExitStatus.badFeature)
  }

  /// True if this is a dry run, and it leaves the command out. Says so.
  func skips(_ parsed: CommandTable.Parsed) -> Bool {
    guard settings.isDryRun else { return false }
    let effects = parsed.effects
    let administers = effects.contains(.administers) && !effects.contains(.changesLeases)
    guard administers || !effects.isDisjoint(with: [.writesFiles, .runsPrograms, .keepsRunning, .waits]) else {
      return false
    }
    noteSkipped(parsed.command.passesLineOn ? "the program" : parsed.command.name)
    return true
  }

  func noteSkipped(_ what: String) {
    script[\.skippedCount] += 1
    let place = script[\.place].map { "\($0.name):\($0.line): " } ?? ""
    console.writeErrorLine("\(place)a dry run leaves out \(what)")
  }

  /// An overlay belongs to one connection.
  func checkOverlayIsUnused() async throws(ShellError) {
    guard let overlay = etcd as? OverlayEtcd else { return }
    let isGuarded = settings.isAtomic ? await overlay.hasRead : false
    guard await overlay.hasWritten || isGuarded else { return }
    throw ShellError(
      "\(settings.isDryRun ? "a dry run" : "an atomic script") cannot change its cluster or user after it has used keys",
      remedy: "move this line to the beginning", status: ExitStatus.badFeature)
  }

  /// Shows or commits the writes that were held back.
  ///
  /// - Parameter status: that of the script so far.
  func settleWrites(after status: Int32, _ show: ShowDifferences) async -> Int32 {
    guard let overlay = etcd as? OverlayEtcd else { return status }
    let isFailed = status != ExitStatus.success
    if isFailed, settings.isAtomic || script.haltReason != nil {
      console.writeErrorLine(Self.nothingWritten)
      return status
    }
    do {
      try await CommandTimeout.$current.withValue(node.commandTimeout) {
        if settings.isDryRun {
          try await showDifferences(in: overlay, isFailed: isFailed, show)
        } else {
          try await commit(overlay)
        }
      }
      return status
    } catch {
      let error = ShellError(any: error)
      console.writeErrorLine("Error: \(error.text(forPerson: isForPerson))")
      return isFailed ? status : error.status
    }
  }

  private static let nothingWritten = "nothing was written"

  private func showDifferences(in overlay: OverlayEtcd, isFailed: Bool, _ show: ShowDifferences) async throws {
    let (changes, revisions) = try await overlay.differences()
    show(changes, revisions)
    let counts = KeyChange.Kind.allCases.map { kind in changes.count { $0.kind == kind } }
    let summary =
      changes.isEmpty ? "change no key" : "create \(keyCount(counts[0])), overwrite \(counts[1]), delete \(counts[2])"
    let rest = skippedCount == 0 ? "" : "; \(skippedCount) \(skippedCount == 1 ? "step was" : "steps were") left out"
    console.writeErrorLine("dry run: this would \(summary)\(isFailed ? ", and fail" : "")\(rest)")
  }

  private func commit(_ overlay: OverlayEtcd) async throws(ShellError) {
    let writes: GuardedWrites?
    do {
      writes = try await overlay.transaction()
    } catch {
      throw ShellError(error).rewording { "\(Self.nothingWritten): \($0)" }
    }
    guard let writes else { return }
    do {
      let revision = try await writes.commit(on: overlay.writable)
      console.writeErrorLine("\(keyCount(writes.count)) written at revision \(revision)")
    } catch {
      throw explained(error, of: writes)
    }
  }

  private func explained(_ failure: GuardedWrites.Failure, of writes: GuardedWrites) -> ShellError {
    switch failure {
    case .conflict(let key):
      ShellError(
        "\(Self.nothingWritten): \(key.map { Quoting.quoted($0) } ?? "a key") has changed since the script began to read",
        remedy: "run it again", status: ExitStatus.badFeature)
    case .tooLarge(let error):
      ShellError(
        "\(Self.nothingWritten): \(error.message)",
        cause:
          "\(writes.count) writes, and \(writes.conditionCount) conditions for what was read, do not fit into one transaction",
        remedy: "split the script, or run it without --atomic")
    case .refused(let error): ShellError(error).rewording { "\(Self.nothingWritten): \($0)" }
    case .unknown(let error):
      ShellError(
        "either all or nothing was written, but etcd has not said which: \(error.message)", cause: error.cause,
        remedy: "read one of the keys; --dry-run shows what is still to do"
          + (error.isAlarm ? error.remedy.map { "; \($0)" } ?? "" : ""))
    }
  }
}
