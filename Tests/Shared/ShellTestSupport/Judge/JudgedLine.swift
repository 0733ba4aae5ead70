import TestSupport

/// A command line, with what it means in the model.
struct JudgedLine: Sendable {
  typealias Writes = Ledger.Writes

  enum Meaning: Sendable {
    /// The writes that it makes in a state; nil if it must fail there.
    case writes(@Sendable (Ledger.State, Ledger) -> Writes?)
    /// The lines that it prints in a state; nil if it must fail there.
    case prints(@Sendable (Ledger.State, Ledger) -> [String]?)
    /// The events that `log` prints for a key or a prefix.
    case history(isPrefix: Bool)
    case undo(isPartial: Bool)
  }

  var text: String
  /// The keys and prefixes that it names.
  var names: [String]
  var meaning: Meaning
  /// The revision that it reads, besides the newest.
  var pastRevision: Int64?
  /// The keys that it may change only as it has seen them.
  var guarded: String?
  /// True if it has a dry run and a question.
  var isPlanned = true
  var isOneRequest = false
  /// False for the one request that can have no condition.
  var carriesConsent: Bool { !text.hasPrefix("lease revoke") }
  var isReversible = true
  /// True if a person who may read only some of its keys gets those.
  var narrows = false
  /// The directory that it is typed in.
  var directory = ""
  /// The programs that its output goes through, unchanged or to nothing.
  var pipe = ""

  func names(_ key: String) -> Bool { names.contains { $0.hasSuffix("/") ? key.hasPrefix($0) : key == $0 } }
}

/// Draws command lines.
struct LineSource {
  var random: SeededGenerator
  let folder: TemporaryFolder
  let isStrict: Bool
  let isTypedAtPrompt: Bool
  var fileCount = 0

  /// The variables of each session. Their values mean something when they are typed.
  static let variables = [
    "empty": "", "star": "*", "at": "@1", "dots": "..", "flag": "-r", "bar": "|", "sign": ">", "blank": " ",
  ]

  mutating func file(_ text: String, ending: String = "ndjson") throws -> String {
    fileCount += 1
    return try folder.write(text, to: "\(fileCount).\(ending)")
  }

  /// The words for all keys in a directory, in one of their spellings.
  private mutating func all(in directory: String) -> String {
    one(of: [
      "--prefix \(directory)", "--prefix \(directory)", "-r \(directory.count > 1 ? directory.dropLast() : "/")",
    ])
  }

  mutating func one<Element>(of elements: [Element]) -> Element { elements.randomElement(using: &random)! }

  mutating func key(_ ledger: Ledger) -> String {
    let known = ledger.states.suffix(3).flatMap(\.keys.keys).sorted()
    return known.isEmpty || one(of: [true, false, false]) ? FaultyEtcd.key(&random) : one(of: known)
  }

  mutating func next(_ ledger: Ledger) throws -> JudgedLine {
    switch Int.random(in: 0..<12, using: &random) {
    case 0..<3: reading(ledger)
    case 3..<5:
      one(of: [false, false, false, true])
        ? JudgedLine(text: "undo --partial", names: [], meaning: .undo(isPartial: true))
        : JudgedLine(text: "undo", names: [], meaning: .undo(isPartial: false))
    case 5..<7: request(ledger)
    case 7: withVariable(ledger)
    case 8: try withFile(ledger)
    default: try changeSet(ledger)
    }
  }

  /// A write that the server carries out by itself.
  private mutating func request(_ ledger: Ledger) -> JudgedLine {
    let (key, value) = (key(ledger), FaultyEtcd.value(&random))
    let lease = one(of: FaultyEtcd.leases)
    let directory = one(of: FaultyEtcd.directories.filter { !key.hasPrefix($0) })
    func line(_ text: String, _ names: [String], _ writes: @escaping @Sendable (Ledger.State) -> Ledger.Writes?)
      -> JudgedLine
    { JudgedLine(text: text, names: names, meaning: .writes { state, _ in writes(state) }, isOneRequest: true) }
    switch Int.random(in: 0..<9, using: &random) {
    case 0..<3:
      let lease = one(of: [0, lease])
      return line("put \(key) \(value) --lease \(lease)", [key]) {
        $0.leases.contains(lease) ? [key: .init(value: value, lease: lease)] : nil
      }
    case 3, 4: return line("del \(key)", [key]) { _ in [key: nil] }
    case 5: return line("del \(all(in: directory))", [directory]) { deleting($0.keys(with: directory)) }
    case 6, 7:
      return line(
        "txn if version(\(key)) > 0 then del --prefix \(directory) else put \(key) \(value)", [key, directory]
      ) { $0.keys[key] == nil ? [key: .init(value: value)] : deleting($0.keys(with: directory)) }
    default:
      var revoke = line("lease revoke \(lease)", ["/"]) { state in
        state.leases.contains(lease) ? deleting(state.keys.filter { $1.lease == lease }.map(\.key)) : nil
      }
      revoke.isReversible = false
      return revoke
    }
  }

  /// A write that the shell computes.
  private mutating func changeSet(_ ledger: Ledger) throws -> JudgedLine {
    let isPrefix = one(of: [true, true, false])
    let source = isPrefix ? one(of: FaultyEtcd.directories) : key(ledger)
    let scope = isPrefix ? "--prefix " : ""
    @Sendable func keys(in state: Ledger.State) -> [String] {
      state.keys(with: source).filter { isPrefix || $0 == source }
    }
    switch Int.random(in: 0..<8, using: &random) {
    case 0..<4:
      let isMove = one(of: [true, true, false])
      let directory = one(of: FaultyEtcd.directories.filter { !source.hasPrefix($0) })
      let target = isPrefix ? directory : directory + "1"
      let past = isMove ? nil : one(of: [nil, Int64.random(in: 1...ledger.now.revision, using: &random)])
      let flags = (past.map { "--rev \($0) " } ?? "") + (isPrefix ? one(of: ["--prefix ", "-r "]) : "")
      return JudgedLine(
        text: "\(isMove ? "mv" : "cp") \(flags)\(source) \(target)", names: [source, target],
        meaning: .writes { now, ledger in
          let state = past.map(ledger.state) ?? now
          var writes = isMove ? deleting(keys(in: state)) : [:]
          for key in keys(in: state) {
            let stored = state.keys[key]!
            writes[target + key.dropFirst(source.count)] = .init(value: stored.value, lease: isMove ? stored.lease : 0)
          }
          return writes.isEmpty ? nil : writes
        }, pastRevision: past, guarded: isMove ? source : nil)
    case 4 where !isPrefix, 5 where !isPrefix:
      return JudgedLine(
        text: "revert \(source)", names: [source],
        meaning: .writes { state, ledger in
          ledger.previous(source, at: state.revision).map { [source: $0.leased(in: state)] }
        }, pastRevision: 1, guarded: source)
    case 4, 5, 6:
      let revision = Int64.random(in: 1...ledger.now.revision, using: &random)
      return JudgedLine(
        text: "revert \(scope)\(source)" + one(of: ["@\(revision)", " --rev \(revision)"]), names: [source],
        meaning: .writes { state, ledger in
          let then = ledger.state(at: revision)
          let all = Set(keys(in: state) + keys(in: then))
          if all.isEmpty, !isPrefix { return nil }
          // Among many keys, those that may be locks are skipped.
          let reverted = all.filter { key in
            guard isPrefix else { return true }
            let isLeased = (state.keys[key]?.lease ?? 0) != 0
            guard let lease = then.keys[key]?.lease else { return !isLeased }
            guard state.leases.contains(lease) else { return state.keys[key] != nil && !isLeased }
            return state.keys[key] != nil || lease == 0 || !key.hasSuffix("/\(lease)")
          }
          return Dictionary(uniqueKeysWithValues: reverted.map { ($0, then.keys[$0]?.leased(in: state)) })
        }, pastRevision: revision, guarded: source)
    default:
      let (file, writes) = try export(ledger)
      return JudgedLine(text: "import \(file)", names: Array(writes.keys), meaning: .writes { _, _ in writes })
    }
  }

  /// A file as `export` writes it, and its keys.
  mutating func export(_ ledger: Ledger) throws -> (file: String, writes: Ledger.Writes) {
    var writes: Ledger.Writes = [:]
    var text = ""
    for _ in 0..<Int.random(in: 1...20, using: &random) {
      let (key, value) = (key(ledger), FaultyEtcd.value(&random))
      guard writes[key] == nil else { continue }
      writes[key] = .init(value: value)
      text += "{\"key\":\"\(key)\",\"value\":\"\(value)\"}\n"
    }
    return (try file(text), writes)
  }

  private mutating func reading(_ ledger: Ledger) -> JudgedLine {
    let (key, directory) = (key(ledger), one(of: FaultyEtcd.directories + ["/"]))
    let revision = Int64.random(in: 1...ledger.now.revision, using: &random)
    let past = one(of: [" --rev \(revision)"] + (isTypedAtPrompt ? ["@\(revision)"] : []))
    func line(
      _ text: String, at revision: Int64? = nil, narrows: Bool = false,
      _ lines: @escaping @Sendable (Ledger.State, Ledger) -> [String]?
    ) -> JudgedLine {
      JudgedLine(
        text: text, names: [directory], meaning: .prints(lines), pastRevision: revision, isPlanned: false,
        narrows: narrows)
    }
    @Sendable func pairs(in state: Ledger.State) -> [String] {
      state.keys(with: directory).flatMap { [$0, state.keys[$0]!.value] }
    }
    @Sendable func listed(_ lines: [String]) -> [String]? { lines.isEmpty ? nil : lines }
    switch Int.random(in: 0..<9, using: &random) {
    case 0: return line("get \(all(in: directory))") { state, _ in pairs(in: state) }
    case 1:
      return line("get \(all(in: directory))\(past)", at: revision) { pairs(in: $1.state(at: revision)) }
    case 2: return line("ls -r \(directory)", narrows: true) { state, _ in listed(state.keys(with: directory)) }
    case 3:
      return line("ls \(directory)", narrows: true) { state, _ in
        let entries = state.keys(with: directory).map { key in
          key.dropFirst(directory.count).firstIndex(of: "/").map { String(key[...$0]) } ?? key
        }
        return listed(Set(entries).sorted())
      }
    case 4:
      return line("grep v1 \(directory)", narrows: true) { state, _ in
        state.keys(with: directory).map { "\($0):\(state.keys[$0]!.value)" }.filter { $0.contains(":v1") }
      }
    case 5:
      return line("diff \(all(in: directory))\(one(of: [past, " \(revision)"])) --keys-only", at: revision) {
        state, ledger in
        let then = ledger.state(at: revision)
        return Set(state.keys(with: directory) + then.keys(with: directory)).sorted().compactMap { key in
          if state.keys[key] == then.keys[key] { return nil }
          return (state.keys[key] == nil ? "- " : then.keys[key] == nil ? "+ " : "~ ") + key
        }
      }
    case 6: return JudgedLine(text: "log \(key)", names: [key], meaning: .history(isPrefix: false), isPlanned: false)
    case 7 where directory != "/":
      return line("ls -r \(directory)\(past)", at: revision) { listed($1.state(at: revision).keys(with: directory)) }
    default:
      return JudgedLine(
        text: "log \(all(in: directory))", names: [directory], meaning: .history(isPrefix: true), isPlanned: false)
    }
  }
}

func deleting(_ keys: [String]) -> Ledger.Writes { Dictionary(uniqueKeysWithValues: keys.map { ($0, nil) }) }

extension Ledger.Stored {
  /// The same without its lease, if that has ended.
  fileprivate func leased(in state: Ledger.State) -> Self {
    Self(value: value, lease: state.leases.contains(lease) ? lease : 0)
  }
}
