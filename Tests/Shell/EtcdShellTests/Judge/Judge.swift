import EtcdAPI
import Foundation
import Synchronization
import TestSupport

@testable import Connections
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

/// Runs one random session against a ``FaultyEtcd``, and has each line checked as a ``Trial``.
struct Judge {
  /// A broken promise, after the lines that led to it.
  struct Violation: Error, CustomStringConvertible { var description: String }

  private var lines: LineSource
  private let etcd: FaultyEtcd
  private let person: Person?
  private let captured: CapturedSession
  private let isReadOnly: Bool
  private var journal: [UndoneCommand] = []
  private var transcript: [String]
  /// How often each outcome was seen, to show that the sessions reach them.
  private(set) var outcomes: [String: Int] = [:]

  init(seed: UInt64, folder: TemporaryFolder) async throws {
    var random = SeededGenerator(seed: seed)
    func one<Element>(of elements: Element...) -> Element { elements.randomElement(using: &random)! }
    let setting = FaultyEtcd.Setting(
      operationsMax: one(of: 4, 16, 128), requestBytesMax: one(of: 700, 2000, .max),
      responseBytesMax: one(of: 500, 1500, .max), permitted: one(of: nil, nil, nil, ["/a/", "/b/"], ["/a/", "/c/"]))
    let etcd = try await FaultyEtcd(setting, keyCount: one(of: 3, 20, 60), seed: random.next())
    let person = one(of: Person(etcd), nil)
    var connection = Connection()
    connection.user = setting.permitted.map { _ in FaultyEtcd.user }
    captured = CapturedSession(
      etcd, mode: person == nil ? .script : .prompt, input: person ?? CapturedSession.NoInput(), connection: connection)
    (self.etcd, self.person) = (etcd, person)
    let isReadOnly = Int.random(in: 0..<12, using: &random) == 0
    let isStrict = one(of: true, false)
    captured.session.change { ($0.isReadOnly, $0.isStrict) = (isReadOnly, isStrict) }
    captured.session.giveJudgedVariables()
    self.isReadOnly = isReadOnly
    lines = LineSource(random: random, folder: folder, isStrict: isStrict, isTypedAtPrompt: person != nil)
    transcript = ["seed \(seed), \(captured.session.mode), strict: \(isStrict), read-only: \(isReadOnly), \(setting)"]
  }

  mutating func run(lineCount: Int) async throws {
    for _ in 0..<lineCount {
      if chance(5) { try await etcd.cause(one(of: [.otherWriter, .otherWriter, .otherWriter, .expiry, .compaction])) }
      let trial = try await run(try lines.next(etcd.ledger))
      if let broken = trial.brokenPromise {
        throw Violation(description: (transcript + ["VIOLATION: \(broken)"]).joined(separator: "\n"))
      }
      trial.update(&journal)
      outcomes[trial.outcome, default: 0] += 1
    }
    await captured.session.end()
  }

  private mutating func chance(_ odds: Int) -> Bool { Int.random(in: 0..<odds, using: &lines.random) == 0 }
  private mutating func one<Element>(of elements: [Element]) -> Element {
    elements.randomElement(using: &lines.random)!
  }

  private mutating func run(_ line: JudgedLine) async throws -> Trial {
    let isDryRun = line.isPlanned && line.pipe.isEmpty && chance(8)
    let words = line.text.split(separator: " ").map(String.init)
    let name = words.prefix(words[0] == "lease" ? 2 : 1)
    // Few lines start programs, which take longer than all else. `put KEY < FILE` has its sign already.
    let isSigned = !line.pipe.isEmpty || !words.contains("<") && chance(30)
    let file = isSigned ? try lines.file("", ending: "txt") : nil
    let end = file.map { [line.pipe.isEmpty ? one(of: [">", ">>", "| cat >"]) : "\(line.pipe) >", $0] } ?? []
    let text =
      ((chance(8) ? ["repeat", "1"] : []) + name + (isDryRun ? ["--dry-run"] : []) + words[name.count...] + end)
      .joined(separator: " ")
    var faults = one(of: [[], [], [], FaultyEtcd.Fault.allCases] + FaultyEtcd.Fault.allCases.map { [$0] })
    // The question holds only up to the last look at the keys.
    if !line.carriesConsent, person != nil { faults.removeAll { $0 == .otherWriter || $0 == .expiry } }
    person?.prepare(agrees: !chance(6), isSlow: chance(4))

    let (start, sink) = (etcd.ledger.states.count - 1, captured.sink)
    let (output, errors) = (sink.output.utf8.count, sink.errors.utf8.count)
    let canceller = TaskCanceller<Void, any Error>()
    etcd.arm(faults, interrupt: canceller.cancel)
    let (session, statement) = (captured.session, try Tokenizer.statements(in: text)[0])
    session.changeDirectory(to: Array(line.directory.utf8))
    var failure: ShellError?
    do { try await canceller.start { Task { try await session.run(statement) } }.value } catch {
      failure = ShellError(any: error)
    }
    session.console.flush()
    let printed = String(sink.output.utf8.dropFirst(output))!
    let trial = Trial(
      line: line, isDryRun: isDryRun, isReadOnly: isReadOnly, isTypedAtPrompt: person != nil, setting: etcd.setting,
      ledger: etcd.ledger, start: start, events: etcd.events, undone: journal.last, exchange: person?.exchange,
      output: try file.map { try String(contentsOfFile: $0, encoding: .utf8) } ?? printed,
      errors: String(sink.errors.utf8.dropFirst(errors))!,
      failure: failure)
    etcd.arm([])
    transcript.append("\(line.directory)> \(text.prefix(200))\n\(trial.report)")
    return trial
  }

  /// Answers questions. While a slow one thinks, other clients write.
  private final class Person: LineInput {
    private let etcd: FaultyEtcd
    private let state = Mutex<(agrees: Bool, isSlow: Bool, question: String?)>((true, false, nil))

    init(_ etcd: FaultyEtcd) { self.etcd = etcd }

    func prepare(agrees: Bool, isSlow: Bool) { state.withLock { $0 = (agrees, isSlow, nil) } }

    var exchange: (question: String, isAgreed: Bool)? {
      state.withLock { now in now.question.map { ($0, now.agrees) } }
    }
    var isTyped: Bool { true }
    var lineNumber: Int { 1 }
    func remainingBytes() async throws -> [UInt8]? { nil }

    func nextLine(prompt: String) async throws -> [UInt8]? {
      let (agrees, isSlow) = state.withLock { state in
        state.question = prompt
        return (state.agrees, state.isSlow)
      }
      for _ in 0..<(isSlow ? 3 : 0) { try await etcd.cause(.otherWriter) }
      return Array((agrees ? "y" : "n").utf8)
    }
  }
}
