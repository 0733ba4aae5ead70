import Essentials
import Keyspace
import ShellFlags
import ShellLanguage
import ShellOutput

// Tracks where values are copied, so that a secret stays hidden under its new key. A "mark" flags a key as secret. A
// "link" points from a key to the keys that its value came from, which may turn out to be secret later. "Evidence"
// (`SecretEvidence`) ranks the reasons to hide a value, from its mere appearance up to a credential variable.
extension Invocation {
  /// Limits the links for values that aren't known to be secret, because a script may copy millions of them.
  private static let ordinaryLinksMax = 10_000
  /// Limits the sources of a key that isn't known to be secret, because showing the key follows all of its links.
  private static let ordinarySourcesMax = 100

  /// Records that the word, which may contain variables, is written to `key`.
  package func traceWrite(of word: Word, to key: Data) {
    if let name = word.variableName, Secrets.isSecretByName(word.data, at: key) {
      session.changeVariables { $0.hide(name) }
      if session.isDryRun {
        session.script.changeSecretMarks { $0.mark(Self.source(ofValue: word.bytes[...]), on: .name) }
      }
    } else if !word.valueParts.isEmpty, session.isDryRun {
      // The preview is printed at the end, when a later line may have shown that one of these values is a secret.
      link(key, to: Set(word.valueParts.map { Self.source(ofValue: word.bytes[$0]) }), copying: nil, isSecret: false)
    }
    if !word.tracedValues.isEmpty { traceWrite(of: word.data, to: key, from: word.tracedValues) }
  }

  /// A name that stands for a variable's value in marks and links, as if it were a key.
  private static func source(ofValue value: ArraySlice<UInt8>) -> [UInt8] {
    [0] + "\(Data(value).fingerprint())".utf8
  }

  /// Records that `value`, which was built from `variables`, is written to `key`.
  package func traceWrite(of value: Data, to key: Data, from variables: [TracedValue]) {
    for variable in variables {
      if let source = variable.copiedKey, value.elementsEqual(variable.bytes) {
        hide(source, ifCopyIsSecret: value, at: key)
      }
    }
    mark(key, holding: value, from: variables) { $0.isSecret(in: value) }
    // Link only variables with weak evidence, because one with at least `.name` evidence is already known to be secret.
    let sources = Set(variables.filter { $0.evidence < .name }.flatMap(\.sourceKeys))
    guard !sources.isEmpty else { return }
    let secrets = variables.filter(\.isSecret)
    let isCopy = secrets.contains { value.elementsEqual($0.bytes) }
    link(key, to: sources, copying: isCopy ? value : nil, isSecret: !secrets.isEmpty)
  }

  /// Marks the key if `variables` contain a secret, because a key that is compared with a secret probably holds one.
  package func traceComparison(of key: Data, with value: Data, from variables: [TracedValue]) {
    mark(key, holding: value, from: variables, where: \.isSecret)
  }

  private func mark(
    _ key: Data, holding value: Data, from variables: [TracedValue], where isSecret: (TracedValue) -> Bool
  ) {
    // Skip the mark if the value is an exact copy that is recognised as secret under its new key just as under its old
    // keys. A mark has a cost: the preview of a change doesn't list which fields of a marked key differ.
    func isRecognisedAnyway(_ variable: TracedValue) -> Bool {
      value.elementsEqual(variable.bytes) && Secrets.evidence(for: value, named: key) >= variable.evidence
        && !variable.sourceKeys.isEmpty && variable.sourceKeys.allSatisfy { Secrets.areJudgedAlike($0, key) }
    }
    let secrets = variables.filter { isSecret($0) && !isRecognisedAnyway($0) }
    if let evidence = secrets.map(\.evidence).max() {
      session.script.changeSecretMarks { $0.mark(Array(key), on: evidence, containing: secrets) }
    }
    if let evidence = variables.filter(\.isEmptySecret).map(\.evidence).max() {
      session.script.changeSecretMarks { $0.mark(Array(key), on: evidence, except: value) }
    }
  }

  /// Hides `source` if its value is copied to a key whose name says that it is a secret.
  fileprivate func hide(_ source: [UInt8], ifCopyIsSecret value: Data, at key: Data) {
    guard Secrets.isSecretByName(value, at: key), !Secrets.isSecretName(source) else { return }
    session.script.changeSecretMarks { $0.mark(originalsOf: value, from: source) }
  }

  fileprivate func link(_ key: Data, to sources: Set<[UInt8]>, copying copy: Data?, isSecret: Bool) {
    let ignoresLimits = isSecret || session.settings.writes.isDryRun  // A dry run prints the written values.
    session.script.changeSecretMarks { marks in
      let hasRoom =
        marks.linkCount < Self.ordinaryLinksMax && marks.sourceCount(of: Array(key)) < Self.ordinarySourcesMax
      if ignoresLimits || hasRoom { marks.link(Array(key), to: sources, copying: copy) }
    }
  }
}

/// Records the values that one command copies or moves from one key or prefix to another.
package struct RenamingTrace {
  /// How many keys are linked individually. Beyond that, only the prefixes are linked, to bound memory and time.
  private static let keysMax = 1000

  private let invocation: Invocation
  private let source: Data
  private let target: Data
  private let isCopy: Bool
  private var count = 0

  /// - Parameter isCopy: whether to record values as exact copies. An import passes false, so that the preview of a
  ///   change still lists the fields of its documents.
  package init(from source: Data, to target: Data, isCopy: Bool, by invocation: Invocation) {
    self.invocation = invocation
    self.source = source
    self.target = target
    self.isCopy = isCopy
  }

  package mutating func add(_ value: Data, at key: Data) {
    // A command's own --dry-run neither prints nor stores values, so there is nothing to record.
    if invocation.flags[DryRun.flag] { return }
    let script = invocation.session.script
    let oldName = source + key.dropFirst(target.count)
    var evidence = script[\.secretMarks].evidence(at: oldName)
    count += 1
    // A dry run prints the old value of every moved key.
    if isCopy, count <= Self.keysMax || invocation.session.settings.writes.isDryRun {
      invocation.hide(Array(oldName), ifCopyIsSecret: value, at: key)
    }
    if count <= Self.keysMax {
      evidence = max(
        evidence, Secrets.evidence(for: value, lostByRenaming: oldName, to: key),
        script[\.secretMarks].evidenceFromFormerNames(for: value, at: oldName))
      let isSecret = invocation.secretPolicy.markedEvidence(for: value, named: oldName) != .none
      invocation.link(key, to: [Array(oldName)], copying: isCopy ? value : nil, isSecret: isSecret)
    } else if count == Self.keysMax + 1 {
      script.changeSecretMarks { $0.link(prefix: Array(target), to: Array(source), isCopy: isCopy) }
    }
    if evidence.isCarried || (isCopy && evidence != .none) {
      script.changeSecretMarks { $0.mark(Array(key), on: evidence) }
    }
  }
}
