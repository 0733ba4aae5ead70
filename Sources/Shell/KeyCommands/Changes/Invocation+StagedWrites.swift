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
    var plan = Plan(invocation: self)
    plan.amend = { addDifferences(in: changes, to: &$0) }
    // Each transaction checks only its own keys, so check all of them before the first one.
    _ = try await plan.carryOut(steps, as: "written") {
      for batch in changes.chunks(of: 1000) {
        let current = try await etcd.pairs(of: batch.map(\.key))
        if let changed = batch.first(where: { current[$0.key]?.modRevision != $0.old?.modRevision }) {
          throw ShellError.changedMeanwhile(changed.key)
        }
      }
    }
  }

  /// Shows how the overwritten keys change. If there are many, the first few follow the summary, and `l` shows all.
  private func addDifferences(in changes: [KeyChange], to question: inout Question) {
    let overwrites = changes.filter { $0.kind == .overwrite }
    if overwrites.count <= 2 * ChangeSet.Sample.size {
      question.facts.removeAll { $0.hasPrefix(KeyChange.Kind.overwrite.sign) }
      question.facts += overwrites.flatMap { maskedLines(of: $0) }
    } else {
      question.facts += ["for example:"] + overwrites.prefix(ChangeSet.Sample.size).flatMap { maskedLines(of: $0) }
      question.listAll = { show in
        for change in changes {
          (change.kind == .overwrite ? maskedLines(of: change) : [change.kind.sign + Quoting.name(change.key)])
            .forEach(show)
        }
      }
    }
    var summary = ChangeSet.Summary()
    summary.add(ChangeSet.Step(changes: overwrites))
    if summary.detached.count > 0 {
      question.facts.append("these keys would no longer expire: \(summary.detached.listed)")
    }
  }
}
