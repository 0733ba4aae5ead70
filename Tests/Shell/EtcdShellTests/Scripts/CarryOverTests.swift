import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellTestSupport

@Suite("A script does what the prompt does with a line, or refuses it", .timeLimit(.minutes(10)))
struct CarryOverTests {
  private static let keys = ["/app/port", "/app/leased", "/app/json", "/app/missing", "/new"]
  private static let commands = [
    "put KEY 7", "put KEY 7 --if-absent", "put KEY 7 --ttl 600", "del KEY", "del /app/p*", "rm KEY", "rm -rf /app",
    "rm /app/port /app/json", "cp KEY /copy", "mv KEY /moved", "get KEY", "cat KEY", "cd /app", "put port 9", "echo a",
    "let v = echo 1", "assert version(KEY) = 0", "lock /l true", "lock /l false", "lock /l -- true", "ls /app",
    "del /app/", "del -r /app/$empty", "put /app/$empty/a 1", "put KEY $word", "put KEY $unset", "put KEY $(date)",
    "put KEY `date`", #"put KEY {"a": "$word"}"#, #"put KEY {"\$a": 1}"#, #"put KEY {"$a": 1}"#, "put KEY <file",
    "put KEY >=1", "put KEY 1 2>/dev/null", "set readonly on", "mv KEY .", "assert value(KEY) < 9",
    "mkdir /d; mv KEY /d", "cd /app; cd ..", "[ a = b ]", "for k in $(keys /app); do del $k --yes; done",
    "if get KEY; then put KEY 1; else put /new 2; fi", "assert version(/app/*) = 0",
    "txn if version(/app/) = 0 then put KEY 1", "$word KEY",
  ]
  private static let pipelines = [
    "get KEY | put KEY", "get KEY | tr 8 9 | put KEY", "cat KEY | sed s/8/88/ | cat | put KEY",
    "get KEY | false | put KEY",
    "get KEY | sed 's/}//' | put KEY", "get KEY | tr 8 9 | put KEY --if-absent", "get KEY | tr 8 9 | put KEY # a | b",
    "get KEY | \\\n  tr 8 9 | \\\n  put KEY", "get /app/p* | put KEY", "ls /app | wc -l | put KEY",
  ]

  private func makeLine(using random: inout SeededGenerator) -> String {
    var parts = (0..<Int.random(in: 0...2, using: &random)).map { _ in
      Self.commands.randomElement(using: &random)! + [" &&", " &&", ";", " ||"].randomElement(using: &random)!
    }
    parts.append((Bool.random(using: &random) ? Self.commands : Self.pipelines).randomElement(using: &random)!)
    return parts.joined(separator: " ").replacing(/KEY/) { _ in Self.keys.randomElement(using: &random)! }
  }

  /// Returns each key's value and lease after the lines, which run on a new node.
  private func run(_ lines: String, in mode: Session.Mode) async throws -> (outcome: Stage.Outcome, keys: [String]) {
    let node = try EtcdNode.boot()
    let stage = try Stage(on: node, mode: mode)
    try await stage.session.run(
      lines: """
        put /app/port 80
        put /app/leased 81 --ttl 600
        put /app/json {"port": 82}
        let empty = echo
        let word = echo del
        """)
    let outcome = await stage.run(lines, checksFirst: true)
    await stage.session.jobs.stopAll()
    let kvs = try await node.range(RangeRequest(.all)).kvs
    await stage.session.end()
    return (outcome, kvs.map { "\(String(decoding: $0.key + [0x3D] + $0.value, as: UTF8.self)) \($0.lease != 0)" })
  }

  @Test(
    "No spelling is offered for a line that the prompt refuses too",
    arguments: [
      ("del /app/port && lock /l true | wc -l | put /new", "store the result"),
      ("cat /app/port > out.txt && rm /app/port", "did you mean `get KEY`"),
    ])
  func refusedEverywhere(line: String, remedy: String) async throws {
    let errors = try await run(line, in: .script).outcome.errors
    #expect(errors.contains(remedy), "\(errors)")
  }

  @Test(
    "Only literal wildcards, and the guards that need a lookup before a successful write, differ",
    arguments: [
      "put /app/* 1", "put '/app/p*' 1\ndel /app/p*", "put app/port 1", "mv /app/port /app",
      "put /app/ 1\ndel /app/",
    ])
  func differences(lines: String) async throws {
    let (outcome, keys) = try await run(lines, in: .script)
    #expect(outcome.status == 0, "\(outcome.errors)")
    #expect(try await run(lines, in: .prompt).keys != keys)
  }

  @Test("Generated lines leave the same keys, values and leases")
  func generated() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let untouched = try await run("", in: .script).keys
    var counts: [String: Int] = [:]
    for _ in 0..<TestTier.count(everyday: 120, merge: 500) {
      let line = makeLine(using: &random)
      let (typedOutcome, typed) = try await run(line, in: .prompt)
      let (outcome, keys) = try await run(line, in: .script)
      if keys == typed {
        counts[keys == untouched ? "no change" : "same change", default: 0] += 1
      } else {
        counts["refused", default: 0] += 1
        // Only the prompt asks questions, and it checks some mistakes of a list earlier.
        let hasStopped = outcome.status != 0 && (keys == untouched || line.contains(/[;&]|\|\|/))
        #expect(hasStopped || (typedOutcome.status != 0 && typed == untouched), "\(line): \(outcome) \(typedOutcome)")
      }
    }
    print("lines as scripts: \(counts)")
    #expect(counts["same change"] != nil && counts["refused"] != nil, "\(counts)")
  }
}
