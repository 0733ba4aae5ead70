import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("A hidden value stays hidden wherever etch carries it", .timeLimit(.minutes(10)))
struct ValueTraceTests {
  private static let password = "plumtree7"

  /// Lines that pass a value along a chain of keys and variables with harmless names, and then provoke errors.
  private struct Chain {
    /// `FROM` and `TO` are directories with the key `k`, or the names of variables.
    private static let keyToKey = [
      "cp FROM/k TO/k", "mv FROM/k TO/k", "cp FROM/k TO/", "cp -r FROM TO", "mv -r FROM TO", "mv --prefix FROM/ TO/",
    ]
    private static let keyToVariable = [
      "get FROM/k", "get FROM/k | cat", "get --prefix FROM/", "get FROM/k -w ndjson", "get FROM/k -w yaml",
      "txn get FROM/k", "del FROM/k --prev-kv", "rm FROM/k", "export FROM/", "grep plum FROM",
      "put FROM/k other --prev-kv | cat", "repeat 1 get FROM/k",
    ].map { "let TO = \($0)" }
    private static let variableToVariable = [
      "echo $FROM", "echo is $FROM", "!echo \"$FROM\"", "let FROM", "set /scratch/TO $FROM", "mk /scratch/TO $FROM",
    ].map { "let TO = \($0)" }
    private static let variableToKey = [
      "put TO/k $FROM", "put TO/k \"use $FROM\"", "txn put TO/k $FROM", "let ignored = set TO/k $FROM",
      "put TO/k old\nlet ignored = update TO/k $FROM",
    ]
    /// These need strict mode.
    private static let inScripts = [
      "put TO/k <<E\nuse $FROM\nE", "txn\n\nput TO/k $FROM\n\n", #"put TO/k {"a":"$FROM","b":1}"#,
      "import - --into TO --format json <<E\n{\"k\":\"$FROM\"}\nE",
    ]
    private static let atPrompt = ["get FROM/k | put TO/k", "put TO/k old\nget FROM/k | cat | put TO/k"]

    var lines: [String] = []
    var probes: [String] = []

    /// - Parameter start: a directory, or the name of a variable.
    init(from start: String, isTyped: Bool, using random: inout SeededGenerator) {
      var place = start
      let count = Int.random(in: 1...5, using: &random)
      for number in 1...(count + 1) {
        let isFromKey = place.hasPrefix("/")
        let isToKey = number > count || Bool.random(using: &random)
        let steps =
          switch (isFromKey, isToKey) {
          case (true, true): Self.keyToKey + (isTyped ? Self.atPrompt : [])
          case (true, false): Self.keyToVariable
          case (false, true): Self.variableToKey + (isTyped ? [] : Self.inScripts)
          case (false, false): Self.variableToVariable
          }
        let next = number > count ? "/last" : (isToKey ? "/d" : "v") + "\(number)"
        lines.append(steps.randomElement(using: &random)!.replacing("FROM", with: place).replacing("TO", with: next))
        probes += isToKey ? ["assert value(\(next)/k) = x", "set \(next)/k 1 --swap-with-value x"] : ["sleep $\(next)"]
        place = next
      }
    }
  }

  @Test("No preview, error or echo of a generated script has the password", arguments: 0..<UInt64(6))
  func scripts(batch: UInt64) async throws {
    var random = SeededGenerator(seed: TestSeed.make() &* 6 &+ batch)
    let folder = TemporaryFolder()
    for _ in 0..<TestTier.count(everyday: 2, merge: 10) {
      let start = ["/secrets", "DB_PASSWORD", "/rotated"].randomElement(using: &random)!
      let chain = Chain(from: start, isTyped: false, using: &random)
      // Only the end of the script shows that the rotated key has a password.
      let lines = chain.lines + (start == "/rotated" ? ["put /rotated/k $NEW_PASSWORD"] : [])
      let probes = chain.probes.filter { start != "/rotated" || !$0.hasPrefix("sleep") }
      let script = (lines + probes).joined(separator: "\n")
      try folder.write("put /secrets/k \(Self.password)\nput /rotated/k \(Self.password)\n", to: "seed")
      try folder.write(script + "\n", to: "script")
      let run = "etch --data-dir data --strict --keep-going -v DB_PASSWORD=\(Self.password) -v NEW_PASSWORD=x -f script"
      let dryRun = "\(run) --dry-run --run-let"
      let shown = try await folder.bash("rm -rf data; etch --data-dir data -f seed; \(dryRun) --show-secrets").text
      let last = shown.firstMatch(of: /(?s)\+\+\+ \/last\/k.*?(?:\n(?:\+\+\+|---) \/|$)/)?.output ?? ""
      #expect(last.contains(Self.password), "the password didn't arrive:\n\(script)\n\(shown)")
      let hidden = try await folder.bash(
        "exec 2>&1; \(dryRun) --echo; \(dryRun) -w ndjson >json; \(run); grep change json"
      ).text
      #expect(!hidden.contains(Self.password), "\(script)\n\(hidden)")
    }
  }

  @Test("No reply, listing or confirmation at the prompt has the password, but they have an ordinary value")
  func prompt() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<TestTier.count(merge: 60) {
      let start = ["/secrets", "DB_PASSWORD", "/ordinary"].randomElement(using: &random)!
      let chain = Chain(from: start, isTyped: true, using: &random)
      let node = try EtcdNode.boot()
      if start.hasPrefix("/") { _ = try await node.txn(TxnRequest([.put("\(start)/k", Self.password)])) }
      let stage = try Stage(on: node, mode: .prompt, isTerminal: true)
      stage.session.changeVariables { $0.setParameter(Array(Self.password.utf8), as: "DB_PASSWORD") }
      var screen = ""
      let review = ["ls -l /last", "put /last/k new", "revert /last/k --dry-run", "revert /last/k", "undo", "undo"]
      for line in chain.lines + chain.probes + review {
        let outcome = await stage.run(line)
        screen += "> \(line)\n\(outcome.output)\(outcome.errors)"
      }
      #expect(await stage.run("get /last/k").output.contains(Self.password), "\(screen)")
      #expect(screen.contains(Self.password) == (start == "/ordinary"), "\(screen)")
      await stage.session.end()
    }
  }

  @Test(
    "All keys of a large transfer stay hidden, also after another one",
    arguments: ["mv -r /secrets /a", "import backup.ndjson --strip /secrets --into /a"])
  func manyKeys(line: String) async throws {
    let node = try EtcdNode.boot()
    for page in 10...21 {
      _ = try await node.txn(TxnRequest((100..<200).map { .put("/secrets/\(page)\($0)", Self.password) }))
    }
    let stage = try Stage(on: node)
    await stage.run("export /secrets/ backup.ndjson")
    stage.session.change { $0.writes = .dryRun() }
    let preview = await stage.run("\(line)\ncp -r /a /b\ncp /b/21199 /c").output
    #expect(preview.ranges(of: "+***").count == 2401)
    #expect(!preview.contains(Self.password))
  }

  @Test("ls -l masks a password in every field that repeats it")
  func listing() async throws {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest([.put("/c", #"{"e":"PW=plumtree7","c":"-a plumtree7","n":1}"#)]))
    let stage = try Stage(on: node, mode: .prompt, isTerminal: true)
    #expect(await stage.run("ls -l /").output.contains(#"{"e":"***","c":"***","n":1}"#))
    await stage.session.end()
  }

  @Test("The prompt's reply shows that a secret was emptied")
  func emptied() async throws {
    let stage = try Stage(on: EtcdNode.boot(), mode: .prompt, isTerminal: true)
    await stage.run("put /password \(Self.password)")
    #expect(await stage.run("put /password ''").output == "OK, changed /password *** → (empty)\n")
    await stage.run(#"put /db '{"host":"h","password":"plumtree7"}'"#)
    #expect(await stage.run(#"put /db '{"host":"h"}'"#).output == "OK, changed /db - password ***\n")
    await stage.session.end()
  }
}
