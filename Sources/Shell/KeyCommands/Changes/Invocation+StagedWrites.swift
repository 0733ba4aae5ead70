import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Invocation {
  /// Previews the writes that `each` has held back, and after a yes makes them, if their keys are unchanged.
  package func confirmAndWrite(_ changes: [KeyChange]) async throws {
    // Delete last, so that a `mv` that stops between two transactions loses no value.
    let fitsOneTransaction = ChangeWriter.fitsOneTransaction(changes)
    let steps = ChangeSet { emit in
      for change in changes where change.kind != .delete { try await emit(.guarded(change)) }
      for change in changes where change.kind == .delete {
        var step = ChangeSet.Step.guarded(change)
        step.isFinal = !fitsOneTransaction
        try await emit(step)
      }
    }
    // Each transaction checks only its own keys, so check all of them before the first one.
    _ = try await Plan(invocation: self).carryOut(steps, as: "written") {
      for batch in changes.chunks(of: 1000) {
        let current = try await etcd.pairs(of: batch.map(\.key))
        if let changed = batch.first(where: { current[$0.key]?.modRevision != $0.old?.modRevision }) {
          throw ShellError.changedMeanwhile(changed.key)
        }
      }
    }
  }
}
