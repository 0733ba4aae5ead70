import EtcdAPI
import EtcdServer
import Foundation
import ProtobufWire
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport
@testable import StoredValues

@Suite("The flags of grep, and the texts that it searches", .timeLimit(.minutes(5)))
struct GrepTests {
  private var random = SeededGenerator(seed: TestSeed.make())

  private mutating func pick(_ count: ClosedRange<Int>, of choices: String) -> [String] {
    let choices = choices.components(separatedBy: " ")
    return (0..<Int.random(in: count, using: &random)).map { _ in choices.randomElement(using: &random)! }
  }

  // Other systems have another grep.
  #if os(Linux)
    @Test("Any combination of flags gives what GNU grep gives for equal files", arguments: [false, true])
    mutating func likeGNU(withObjects: Bool) async throws {
      var values = [Data(), "\n".data]
      for _ in 0..<5 { values.append(pick(1...50, of: "a ab A b ginx a.b 1 _ - : \t \n \n \n \n").joined().data) }
      var source = RandomObjects()
      if withObjects { values += source.objects() + source.objects() }
      let folder = TemporaryFolder()
      var files: [String] = []
      for value in values {
        files.append(folder.file("\(100 + files.count)"))
        try Data(KubernetesObject(value)?.yaml() ?? Array(value)).write(to: URL(filePath: files.last!))
      }
      let stage = try Stage(on: try await EtcdNode.boot(with: zip(files, values).map { KeyValue($0.data, $1) }))
      let oneText = "-v -v -o -o -c -L -n -q -A1 -B2 -C1 -C0 --no-filename --invert-match --after-context=3"
      for _ in 0..<TestTier.count(everyday: 100, merge: 500) {
        var words =
          pick(withObjects ? 1...3 : 0...3, of: oneText) + pick(0...2, of: "-i -r -l --word-regexp --word-regexp")
        words += pick(1...1, of: "-E -E -F") + pick(0...2, of: "-m0 -m1 -m1 -m2 -m3 --max-count=2 -m1000")
        var patterns = pick(1...2, of: "a ab a.b a|ab|aba (a|b)+ ^a b$ ^$ [a-z]+: ginx shop/web traefik kind A1 1_?a*")
        // After a line's first match, GNU grep 3.8 can miss a word at the start of a longer match.
        // No single pattern above causes that.
        if words.contains("-o"), words.contains("--word-regexp") { patterns = [patterns[0]] }
        words += patterns.count == 1 ? patterns : patterns.flatMap { ["-e", $0] }
        let expected = try await Program.run("grep", ["-a"] + words + files, environment: ["LC_ALL": "C.UTF-8"])
        let found = await stage.run("grep \(words.map { "'\($0)'" }.joined(separator: " ")) \(folder.path)")
        try #require(found.output == expected.text, "\(words)")
        #expect(found.status == (words.contains("-q") && expected.status == 1 ? 4 : 0), "\(words)")
      }
      await stage.session.end()
    }

    @Test("The prompt selects the JSON values that GNU grep and a script select, whatever their length")
    mutating func storedJSON() async throws {
      let folder = TemporaryFolder()
      var pairs: [KeyValue] = []
      for index in 100..<120 {
        let fields = pick(
          1...3, of: #""errors":0 "errors":51 "owner":null "owner":"ann" "s":"pending" "a":[1,{"b":2}]"#)
        let padding = index.isMultiple(of: 2) ? [] : [#""note":"\#(String(repeating: "x", count: 80))""#]
        let value = "{\((fields + padding).joined(separator: ","))}"
        pairs.append(KeyValue(try folder.write(value, to: "\(index)").data, value.data))
      }
      let files = pairs.map { String(decoding: $0.key, as: UTF8.self) }
      let node = try await EtcdNode.boot(with: pairs)
      let stages = [try Stage(on: node), try Stage(on: node, mode: .prompt, isTerminal: true)]
      let patterns = #""errors":[^0] "owner":[^n] "errors":[0-9]* pending :\s*[^0"n] ^.$ ,$ \s [^!-~] 1,. "s":."p"#
      func keys(in output: String) -> Set<String> { Set(files.filter(output.contains)) }
      for _ in 0..<TestTier.count(everyday: 60, merge: 300) {
        let words = pick(0...2, of: "-v -o -c -l -L -n -i -A1 -m1") + ["-E"] + pick(1...1, of: patterns)
        let expected = try await Program.run("grep", words + files, environment: ["LC_ALL": "C.UTF-8"]).text
        for stage in stages {
          let found = await stage.run("grep \(words.map { "'\($0)'" }.joined(separator: " ")) \(folder.path)").output
          try #require(keys(in: found) == keys(in: expected), "\(words) in \(stage.session.mode)")
          // Only plain lines are shown in the layout of `get`.
          if words.contains(where: ["-v", "-o", "-c"].contains) { #expect(found == expected, "\(words)") }
        }
      }
      for stage in stages { await stage.session.end() }
    }
  #endif

  private static let json = #"{"debug":true,"host":"db","comment":"\#(String(repeating: "x", count: 70))"}"#

  private static func field(_ number: Int, _ parts: Data...) -> Data {
    Data(ProtobufFields.Value.bytes(ArraySlice(parts.joined())).field(number))
  }

  private static func object(_ kind: String, _ fields: Data...) -> Data {
    Data(KubernetesObject.mark) + field(1, field(1, "v1".data), field(2, kind.data)) + field(2, Data(fields.joined()))
  }

  private static let values: KeyValuePairs<String, Data> = [
    "/json": json.data, "/k": "needle".data, "/k/sub": "other\n/path".data, "/kk": "needle".data,
    "/short": #"{"on":1}"#.data, "/registry/a": "app: web".data, "/words": "ab:a.bb".data,
    "/r/encrypted": "k8s:enc:aescbc:v1:key1:x".data,
    "/r/map": object("ConfigMap", field(2, field(1, "f".data), field(2, "port 1\nport 2\n".data))),
    "/r/pod": object(
      "Pod", field(1, field(17, field(7, field(1, #"{"f:nodeName":{}}"#.data)))), field(2, field(10, "node-2".data))),
    "/r/secret": object("Secret", field(2, field(1, "login".data), field(2, "hunter2".data))),
  ]

  private func run(_ line: String, in mode: Session.Mode) async throws -> Stage.Outcome {
    let node = try await EtcdNode.boot(with: Self.values.map { KeyValue($0.data, $1) })
    let stage = try Stage(on: node, mode: mode, isTerminal: mode == .prompt)
    let outcome = await stage.run(line)
    await stage.session.end()
    return outcome
  }

  @Test(arguments: [
    (#"grep '"debug": true'"#, "/json:  \"debug\": true,\n"), (#"grep '"debug":true'"#, "/json:\(json)\n"),
    ("grep -n host", "/json:3:  \"host\": \"db\",\n"), (#"grep -L '"debug":true' /json"#, ""),
    ("grep -vc traefik /json", "/json:1\n"), ("grep -A 1 /path /k", "/k/sub:/path\n"),
    ("grep -h -e needle -e other /k /kk", "needle\nother\nneedle\n"),
    ("grep -l needle /kk -o=ndjson", #"{"key":"/kk"}"# + "\n"),
    ("grep -ondjson -l needle /kk", #"{"key":"/kk"}"# + "\n"),
    ("grep needle /k", "/k:needle\n"), ("grep -r needle /k", "/k:needle\n"), ("grep needle /k/", ""),
    ("cd /k\ngrep needle .", ""),
    (#"grep -l '"on": 1'"#, "/short\n"), ("grep on /short", "/short:{\"on\":1}\n"),
    ("grep -o '(nee|needle)}?' /kk", "/kk:needle\n"),
    ("grep -o --word-regexp -e a.b -e 'a|ab' /words", "/words:ab\n/words:a\n"),
    ("grep ' |[[:space:]]' /short", ""), (#"grep -l '"on": *[^1]'"#, ""), (#"grep -l '"on":\s1'"#, "/short\n"),
    (#"grep -lF '"on": 1'"#, "/short\n"), (#"grep -l '^ +"on"'"#, "/short\n"), (#"grep -v '"on": 1' /short"#, ""),
    (#"grep -o '"host": "d.*"'"#, "/json:\"host\": \"db\"\n"), (#"grep 'debug|"host":[^"]'"#, "/json:\(json)\n"),
    (#"grep -m1 'debug|host'"#, "/json:  \"debug\": true,\n"), ("grep -im 1 PORT", "/r/map:    port 1\n"),
    ("grep -m -1 . /k/sub", "/k/sub:other\n/k/sub:/path\n"),
    ("grep -E hunter2", "/r/secret:(matches only as it is stored)\n"),
  ])
  func atThePrompt(line: String, expected: String) async throws {
    #expect(try await run(line, in: .prompt).output == expected)
  }

  @Test(arguments: [
    ("grep host", "/json:\(json)\n"), (#"grep '"debug": true'"#, ""),
    ("grep nodeName", "/r/pod:  nodeName: node-2\n"), ("grep 'port 2'", "/r/map:port 2\n"),
    ("grep port", "/r/map:    port 1\n/r/map:port 2\n"), ("grep -l hunter2", "/r/secret\n"),
    ("grep login", "/r/secret:\u{5}login\u{12}\u{7}hunter2\n/r/secret:  login: aHVudGVyMg==\n"),
    ("grep needle /k", ""), ("grep -r needle /k", ""), ("grep needle /kk", "/kk:needle\n"),
    ("grep --prefix needle /k", "/k:needle\n/kk:needle\n"), ("cd /k\ngrep -e other sub", "/k/sub:other\n"),
    ("grep -L Secret /r", "/r/map\n/r/pod\n"), ("grep -v x /r/encrypted", ""), ("grep -o key1", "/r/encrypted:key1\n"),
    (#"grep -lF $'needle\nother'"#, "/k\n/k/sub\n/kk\n"),
    (#"grep -o '"host":".*?"'"#, "/json:\"host\":\"db\"\n"),
    ("grep -m1 port", "/r/map:    port 1\n"), ("grep -lm1 hunter2", "/r/secret\n"), ("grep -cm0 needle", ""),
    ("grep -m1 -A1 h /k/sub", "/k/sub:other\n/k/sub-/path\n"), ("grep -om1 -A1 h /k/sub", "/k/sub:h\n"),
    ("grep -vc -m -1 x /k/sub", "/k/sub:2\n"),
    ("grep --files-with-matches other", "/k/sub\n"),
    ("grep -nv other /k/sub", "/k/sub:2:/path\n"), ("grep -c other /k", "/k/sub:1\n"),
    ("grep -c --hex --no-filename needle /kk", "1\n"),
    ("grep -c needle /kk -w ndjson", #"{"key":"/kk","count":1}"# + "\n"),
    ("grep -nC1 needle /kk -w ndjson", #"{"key":"/kk","line":"needle","number":1,"context":false}"# + "\n"),
  ])
  func inAScript(line: String, expected: String) async throws {
    let outcome = try await run(line, in: .script)
    #expect(outcome.output == expected && outcome.status == 0, "\(outcome.output)\(outcome.errors)")
  }

  @Test(arguments: [
    ("grep -L Pod /r", "could not search 1 key"), ("grep -n hunter2", "flags search: /r/secret"),
    ("grep -EF x", "cannot be combined"), ("grep -A -1 x", "0 or greater"),
    (":set patterns on\ngrep x /a[0]", "quote it"),
  ])
  func notesAndErrors(line: String, text: String) async throws {
    #expect(try await run(line, in: .script).errors.contains(text))
  }

  @Test(arguments: [
    ("grep -L app=web /registry", #"'app: "?web"?$'"#), ("diff /{k,kk}", "expand braces"),
    ("grep -v x /kk | wc -l > /dev/null", "add -h"), ("grep x /k -o json", "use `-w json`"),
    ("grep -m0 needle", "nothing was selected"),
    ("grep -w json /k", "/k is the pattern"), ("wc -c /k/*", "use `du`"), ("wc -l /k/", "use `du`"),
  ])
  func habitsAtThePrompt(line: String, advice: String) async throws {
    #expect(try await run(line, in: .prompt).errors.contains(advice))
  }

  @Test(
    "A single command names what to use for a Unix flag",
    arguments: [
      ("grep -rh x /a", "--no-filename"), ("grep -rw port /a", "--word-regexp"), ("ls -lh /a", "omit -h"),
      ("du -h /a", "omit -h"), ("tree -d /a", "tree -L"), ("du -d 2 /a", "one level"), ("-o json get a", "--write-out"),
      ("du -a /a", "bigkeys"), ("find /a -iname X", "with -i,"), ("grep --include=*.json x", "/app/*.json"),
      ("find /a -size +1k", "bigkeys"), ("sed -i s/a/b/ k", "| put KEY"),
    ])
  func unixFlags(line: String, text: String) async throws {
    let output = try await Program.run(Program.etch, ["--nodes", "1"] + line.components(separatedBy: " "))
    #expect(output.status != 0 && output.errorText.contains(text), "\(output.errorText)")
  }
}
