import Essentials
import ShellFlags
import ShellLanguage
import ShellOutput

// Records the values that a command carries to keys, so that hidden ones stay hidden.
extension Invocation {
  /// A script may copy millions of ordinary values, and only a dry run shows them all afterwards.
  private static let ordinaryLinksMax = 10_000
  /// Each read of a key follows all of its links.
  private static let ordinarySourcesMax = 100

  /// - Parameter variables: those that the value was built from.
  package func traceWrite(of value: Data, to key: Data, from variables: [TracedValue]) {
    traceComparison(of: key, with: value, from: variables)
    // The sources could add nothing to the strongest evidence.
    let sources = Set(variables.filter { $0.evidence < .name }.flatMap(\.sourceKeys))
    guard !sources.isEmpty else { return }
    let secrets = variables.filter(\.isSecret)
    let isCopy = secrets.contains { value.elementsEqual($0.bytes) }
    link(key, to: sources, copying: isCopy ? value : nil, isSecret: !secrets.isEmpty)
  }

  /// A key that is compared with a secret probably holds one.
  package func traceComparison(of key: Data, with value: Data, from variables: [TracedValue]) {
    // A mark would keep the key's later changes from listing their fields.
    func isRecognisedAnyway(_ variable: TracedValue) -> Bool {
      value.elementsEqual(variable.bytes) && Secrets.evidence(for: value, named: key) >= variable.evidence
        && !variable.sourceKeys.isEmpty && variable.sourceKeys.allSatisfy { Secrets.areJudgedAlike($0, key) }
    }
    let secrets = variables.filter { $0.isSecret && !isRecognisedAnyway($0) }
    if let evidence = secrets.map(\.evidence).max() {
      session.script.changeSecretMarks { $0.mark(Array(key), on: evidence, containing: secrets) }
    }
    if let evidence = variables.filter(\.isEmptySecret).map(\.evidence).max() {
      session.script.changeSecretMarks { $0.mark(Array(key), on: evidence, except: value) }
    }
  }

  fileprivate func link(_ key: Data, to sources: Set<[UInt8]>, copying copy: Data?, isSecret: Bool) {
    let isNeeded = isSecret || session.settings.writes.isDryRun
    session.script.changeSecretMarks { marks in
      let hasRoom =
        marks.linkCount < Self.ordinaryLinksMax && marks.sourceCount(of: Array(key)) < Self.ordinarySourcesMax
      if isNeeded || hasRoom { marks.link(Array(key), to: sources, copying: copy) }
    }
  }
}

/// Records the values that one command carries from a key or prefix to another.
package struct RenamingTrace {
  /// Further keys are recorded by their prefix, so that memory and time don't grow with their number.
  private static let keysMax = 1000

  private let invocation: Invocation
  private let source: Data
  private let target: Data
  private let isCopy: Bool
  private var count = 0

  /// - Parameter isCopy: false for an import, whose documents are new to the cluster and so list their fields.
  package init(from source: Data, to target: Data, isCopy: Bool, by invocation: Invocation) {
    self.invocation = invocation
    self.source = source
    self.target = target
    self.isCopy = isCopy
  }

  package mutating func add(_ value: Data, at key: Data) {
    // Such a dry run prints no values, and leaves none in the keys.
    if invocation.flags[DryRun.flag] { return }
    let script = invocation.session.script
    let oldName = source + key.dropFirst(target.count)
    var evidence = script[\.secretMarks].evidence(at: oldName)
    count += 1
    if count <= Self.keysMax {
      evidence = max(evidence, Secrets.evidence(for: value, lostByRenaming: oldName, to: key))
      let isSecret = invocation.secretPolicy.markedEvidence(for: value, named: oldName) != .none
      invocation.link(key, to: [Array(oldName)], copying: isCopy ? value : nil, isSecret: isSecret)
    } else if count == Self.keysMax + 1 {
      script.changeSecretMarks { $0.link(prefix: Array(target), to: Array(source), isCopy: isCopy) }
    }
    if evidence != .none { script.changeSecretMarks { $0.mark(Array(key), on: evidence) } }
  }
}
