import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Import and export of plain files", .timeLimit(.minutes(5)))
struct KeyFileFormatTests {
  private struct Result {
    var keys: [String: String] = [:]
    var warnings = ""
    var error = ""
  }

  private func imported(_ bytes: some Sequence<UInt8>, named name: String, _ flags: String = "") async throws -> Result
  {
    let folder = TemporaryFolder()
    try Data(bytes).write(to: URL(filePath: folder.file(name)))
    let etcd = try EtcdNode.boot()
    var result = Result()
    do {
      result.warnings = try await CapturedSession(etcd).run("import \(folder.file(name)) \(flags)").errors
    } catch let error as ShellError {
      #expect(error.status == ExitStatus.invalidInput)
      result.error = [error.message, error.cause].compactMap(\.self).joined(separator: ": ")
        .replacing(folder.file(name), with: "FILE")
    }
    for kv in try await RestoredKey.all(on: etcd) {
      result.keys[String(decoding: kv.key, as: UTF8.self)] = String(decoding: kv.value, as: UTF8.self)
    }
    await etcd.close()
    return result
  }

  @Test(
    "Every format gives the values as typed, with any line ends and byte order mark, and without its file name",
    arguments: [
      ("a.yaml", "# a\nv: 1.10\nno: no\ndb:\n  id: 007\n  motd: |-\n    é, \"b\"\n    c\nnone:\n"),
      (
        "a.json",
        "{\n\"v\": 1.10, \"no\": \"no\", \"none\": \"\",\n\"db/id\": \"007\", \"db\": {\"motd\": \"\\u00e9, \\\"b\\\"\\nc\"}}"
      ),
      (".env", "# a\n\nv=1.10\nexport no = no \ndb/id='007' # b\ndb/motd=\"é, \\\"b\\\"\nc\"\nnone="),
      ("a.csv", "key,value\nv,1.10\nno,no\ndb/id,007\ndb/motd,\"é, \"\"b\"\"\nc\"\nnone,\n"),
      ("a.csv", "sep=;\n\"Value\";\"Key\";\n1.10;v;\n;;\n\nno;no;\n007;db/id;\n\"é, \"\"b\"\"\nc\";db/motd;\n;none;"),
      ("a.tsv", "key\tvalue\nv\t1.10\nno\tno\ndb/id\t007\ndb/motd\t\"é, \"\"b\"\"\nc\"\nnone\t\n"),
      ("a.csv", "key, value\nv, 1.10\nno, no\ndb/id, 007\ndb/motd, \"é, \"\"b\"\"\nc\"\nnone,\n"),
      (".env", "'v'=1.10\n\"no\"=no\ndb/id=007\ndb/motd='é, \"b\"\nc'\nnone="),
      ("a.yaml", "---\nv: 1.10\n---\nno: no\n---\ndb/id: 007\n---\ndb/motd: \"é, \\\"b\\\"\\nc\"\n---\nnone: # a\n"),
      (
        "a.md",
        "| key | value |\n|---|:--|\n| v | 1.10 |\n| no | no |\n| db/id | 007 |\n| db/motd | \"é, \"\"b\"\"\nc\" |\n| none | |"
      ),
      (
        "consul.json",
        """
        [{"key":"v","flags":0,"value":"MS4xMA=="},{"key":"no","flags":0,"value":"bm8="},{"key":"none","flags":0,"value":""},
         {"key":"db/id","flags":0,"value":"MDA3"},{"key":"db/motd","flags":0,"value":"w6ksICJiIgpj"}]
        """
      ),
    ])
  func formats(name: String, text: String) async throws {
    let expected = [
      "/app/v": "1.10", "/app/no": "no", "/app/db/id": "007", "/app/db/motd": "é, \"b\"\nc", "/app/none": "",
    ]
    let windows = text.replacing("\n", with: "\r\n")
    let marked: [UInt8] = [0xef, 0xbb, 0xbf] + Array(windows.utf8)
    let wide: [UInt8] = [0xff, 0xfe] + windows.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
    for (bytes, name) in [(Array(text.utf8), name), (marked, name), (wide, "keys")] {
      let result = try await imported(bytes, named: name, "--into /app")
      #expect(result.keys == expected, "\(result.error)")
      #expect(result.warnings == "")
    }
  }

  @Test(
    "What is assumed or left out is named",
    arguments: [
      ("a.yaml", "a: [1.10, '007', b, {c: true}]", #"[1.10,"007","b",{"c":true}]"#, "lists are stored as JSON"),
      ("a.yaml", "a: &Pass word", "word", "unused & anchor"),
      ("a.yaml", "a: ~", "~", "stored as the text ~"),
      ("a.env", "a=1\na=2", "2", "the last value is used"),
      ("a.env", "a=${HOME}", "${HOME}", "without expanding"), ("a.env", #"a="C:\new""#, "C:\new", "read as an escape"),
      ("a.csv", "Settings\nkey,value\na,1", "1", "is above the header"),
      ("a.csv", "key,value,note\na,1,30", "1", "unknown column"),
      ("a.csv", "key,value\na, 1", " 1", "spaces around a value"),
      ("a", #"{"key":"a","value":{"b": 1},"owner":"c"}"#, #"{"b":1}"#, "unknown field"),
      ("a", #"[{"key":"a","flags":7,"value":"MQ=="}]"#, "1", "Consul flags"),
      ("a.env", "a=1 b=2", "1 b=2", "has two assignments"), ("a.env", #"a=b\:c"#, #"b\:c"#, "--format properties"),
      ("a.json", #"{"key":"a","value":"b"}"#, "b", "with these names, pass --format json"),
      ("a.properties", "a='b'", "'b'", "the quotes will be stored too"),
      ("a.json", #"{"/skydns/www": {"host": "h"}}"#, "h", "--depth 1 to store it"),
      ("a.yaml", "a: {b: 1}\n---\na: {b: 1}", "1", "line 3 of"),
    ])
  func warnings(name: String, text: String, value: String, warning: String) async throws {
    let result = try await imported(text.utf8, named: name)
    #expect(Array(result.keys.values) == [value], "\(result.error)")
    #expect(result.warnings.contains(warning) && result.warnings.count { $0 == "\n" } == 1, "\(result.warnings)")
  }

  @Test(
    "A file with an error writes nothing",
    arguments: [
      (
        "a.yaml", "a/b: 1\na:\n  b: 2",
        "line 3 of FILE repeats the key a/b with a different value: the first value is on line 1"
      ),
      ("a.yaml", "a:\n\tb: 2", "line 2 of FILE is not YAML: the line is indented with a tab"),
      ("a.yaml", "a: 1\nb: !vault c", "the tag is unknown"),
      ("a.yaml", "a: 1\nb: {{ c }}", "a key must be a text"),
      ("a.yaml", "apiVersion: v1\nkind: Pod\nmetadata: {name: a}", "start of a Kubernetes manifest"),
      ("a.json", "{\n\"a\": 1,\n}", "line 3 of FILE is not JSON"), ("a.json", #"{"a":"\ud83d"}"#, "not valid Unicode"),
      ("a.json", "{\"a\":1}\n{\"b\":1}", "line 2 of FILE has more JSON after"),
      ("a.json", #"{"a":1,"":2}"#, "has an empty key"),
      ("a.env", "a=1\nb", "line 2 of FILE is not NAME=VALUE"),
      ("a.env", "a=1\nb='2\nc=3", "line 2 of FILE has a quote"),
      ("a.csv", "a,1\nb,2", "has no header"), ("a.csv", "key,value\na,1\nb,1,5", "line 3 of FILE has more cells"),
      ("a.csv", "key,value\na,1\nb", "line 3 of FILE has fewer cells"), ("a.csv", "key,value\na,\"1", "unclosed quote"),
      ("a", #"{"key":"a","value":"1","ttl":30}"#, "sets a ttl field"), ("a", "some words", "cannot detect the format"),
      ("a.csv", "```\nkey,value\n```", "Markdown"), ("a.json", "// a\n{}", "JSON does not allow comments"),
      ("a.yaml", "a: 1\nb:\u{a0}2", "no-break space"),
      ("a", #"[{"key":"YQ==","value":"MQ=="}]"#, "looks like Base64"),
      ("a.yaml", "a: 1\n---\nspring.profiles: dev\nb: 2", "line 3 of FILE starts a Spring profile"),
      ("a.yaml", "k: &an:chor value", "begins with &"), ("a.yaml", "{?foo: bar}", "begins with ?"),
      ("a.env", "export A=1 B=2", "sets more than one variable"),
      ("a.properties", #"a=\u12"#, "four hexadecimal digits"),
      ("a.properties", #"a=\ud83d"#, "unpaired UTF-16 surrogate"),
      ("a.properties", "<<<<<<< HEAD\na=1", "git conflict marker"),
      ("a.toml", "[server]\nport = 1", "FILE is TOML"), ("a.conf", "a=1\n[server]\nport=1", "FILE is INI or TOML"),
      ("a.properties", "<!DOCTYPE html>\n<p>", "FILE is XML or HTML"), ("a", "\"ClusterID\" : 1\n", "-w fields"),
      ("a", #"{"Header":{"revision":2},"Events":[{"kv":{"key":"L2E="}}]}"#, "a list of changes"),
      ("a", #"{"header":{"revision":5},"succeeded":true,"responses":[]}"#, "the output of `txn`"),
      ("a", #"{"header":{"revision":5},"deleted":1}"#, "FILE has no keys"),
      ("a", #"{"kvs":[{"key":"YQ==","value":"MQ==","lease":"0"}],"more":true,"count":"3"}"#, "only 1 of 3 keys"),
      ("a.yaml", "a: #ff0000", "begins with #"), ("a.yaml", "a: &Passw0rd", "begins with &"),
      ("a.properties", #"a=C:\dir"#, "a backslash that Java drops"),
      ("a.yaml", "db:\n\u{a0}\u{a0}host: a", "line 2 of FILE has the invisible character U+00A0 (no-break space)"),
      ("a.yaml", "a: 1\n\u{a0}# b\nc: 2", "line 2 of FILE has the invisible character U+00A0"),
      ("a.yaml", "a: [{b\u{200b}: 1}]", "U+200B"), ("a.env", "A\u{a0}=1", "U+00A0"), ("a.env", "\u{a0}# a", "U+00A0"),
      ("a.env", "export\u{a0}A=1", "U+00A0"), ("a.properties", "\u{200e}a=1", "U+200E"),
      ("a.csv", "key,value\na\u{2060},1", "U+2060"), ("a.env", #"A='it\'s'"#, "text after a closing quote"),
      ("a.env", #"A=$'x\ny'"#, "has $'…'"), ("a.env", #"B=a\ b"#, "a backslash before a space"),
      ("a.env", "export C=1;", "a final semicolon"), ("a", #"{"Key":"/a","Value":"1"}"#, "could be a key-value record"),
      ("a", #"{"kvs":[{"key":"/app/db/port","create_revision":2,"value":"5432"}]}"#, "a path instead of Base64"),
      ("a", #"{"key":"app/port","create_revision":2,"value":"5432"}"#, "a path instead of Base64"),
      (
        "a", #"{"key":"L2E=","create_revision":2}"# + "\n" + #"{"key":"L2I=","create_revision":3}"#,
        "line 1 of FILE has no value"
      ),
    ])
  func errors(name: String, text: String, message: String) async throws {
    let result = try await imported(text.utf8, named: name)
    #expect(result.error.contains(message) && result.keys == [:], "\(result)")
  }

  @Test(
    "These files are read as they were meant, without a message",
    arguments: [
      ("a.env", "\u{feff}a=1\n\u{feff}# c\n\u{feff}b=2 # d\n", ["a": "1", "b": "2"]),
      ("a.properties", "a=1\n\u{feff}# c\n\u{feff}b=2\n", ["a": "1", "b": "2"]),
      ("a.yaml", "a: 1\n\u{feff}# c\n\u{feff}b: 2\n", ["a": "1", "b": "2"]),
      ("a.csv", "key,value\na,1\n\u{feff}b,2\n", ["a": "1", "b": "2"]),
      ("a.json", #"{"key":"a","value":"1"}"# + "\n\u{feff}" + #"{"key":"b","value":"2"}"#, ["a": "1", "b": "2"]),
      ("a.yaml", "'\u{a0}a': 1\nb\u{a0}c: 2\n❤️: 3\n", ["\u{a0}a": "1", "b\u{a0}c": "2", "❤️": "3"]),
      ("a.env", "'\u{a0}a'=1\n", ["\u{a0}a": "1"]), ("a.properties", #"\u00a0a=1"#, ["\u{a0}a": "1"]),
      ("a.csv", "key,value\n\"a\u{200b}\",1\n", ["a\u{200b}": "1"]),
      ("a.csv", "key,value\na,\"b\r\nc\nd\"\ne,f\r\n", ["a": "b\r\nc\nd", "e": "f"]),
      ("a.env", #"A='it'\''s'"# + "\nB=jdbc:x;\n" + #"C='C:\dir\'"#, ["A": "it's", "B": "jdbc:x;", "C": #"C:\dir\"#]),
      ("a.yaml", "a: '#f'\nb: &x 1\nc: *x\nd: # e\n", ["a": "#f", "b": "1", "c": "1", "d": ""]),
      (
        "a", #"{"key":"L2E=","create_revision":2}"# + "\n" + #"{"key":"L2I=","create_revision":3,"value":"MQ=="}"#,
        ["/a": "", "/b": "1"]
      ),
      (
        "a", #"{"kvs":[{"key":"YQ==","value":"MQ=="},{"key":"/w0K","value":"Mg=="}]}"#, ["a": "1", "\u{fffd}\r\n": "2"]
      ),
    ])
  func ordinaryFiles(name: String, text: String, keys: [String: String]) async throws {
    let result = try await imported(text.utf8, named: name)
    #expect(result.keys == keys && result.warnings == "", "\(result)")
  }

  @Test("No format is read as ISO 8859-1", arguments: ["a.properties", "a.env"])
  func latin1(name: String) async throws {
    let text = "# Größe\ncity=Köln\n"
    #expect(try await imported(text.utf8, named: name).keys == ["city": "Köln"])
    let latin1 = text.unicodeScalars.map { UInt8($0.value) }
    #expect(try await imported(latin1, named: name).error == "line 1 of FILE is not in UTF-8")
  }

  @Test("Properties are read as Java reads them")
  func properties() async throws {
    let text = #"""
      ! a comment \
      url=jdbc\:h2\:mem
        name : caf\u00e9 \ud83d\ude00
      query=http://h/?a=1\
          &b=2
      a\ b\=c = "d" # e\\
      none=
      """#
    let result = try await imported(text.replacing("\n", with: "\r\n").utf8, named: "a.properties")
    #expect(
      result.keys == [
        "url": "jdbc:h2:mem", "name": "café 😀", "query": "http://h/?a=1&b=2", "a b=c": #""d" # e\"#, "none": "",
      ], "\(result.error)")
    #expect(result.warnings == "")
  }

  @Test(
    "What --prev-kv has printed brings the old value back", arguments: ["json", "ndjson", "yaml"],
    ["del /app/a", "put /app/a 3"])
  func previous(format: String, line: String) async throws {
    let output = try await Aftermath("\(line) --prev-kv -w \(format)").output
    let result = try await imported(output.utf8, named: "dump")
    #expect(result.keys == ["/app/a": "2"] && result.warnings == "", "\(output)\(result)")
  }

  @Test("After a late error, a file has written nothing, and a pipe says how much")
  func lateError() async throws {
    let text = (0..<3000).map { #"{"key":"k\#($0)","value":"1"}"# + "\n" }.joined() + "oops\n"
    let result = try await imported(text.utf8, named: "a")
    #expect(result.error.hasPrefix("line 3001 of FILE is not JSON") && result.keys.isEmpty)
    let server = try await RealEtcd.start(.etch)
    defer { server.stop() }
    let piped = try await Program.run(
      Program.etch, ["--endpoints", server.clientURL, "import", "-"], input: Array(text.utf8))
    #expect(piped.status == 3 && piped.errorText.contains(/[0-9]+ keys had been imported/), "\(piped)")
  }

  @Test("An exported map reads back equal", arguments: ["json", "yaml"])
  func roundTrip(format: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let pieces =
      [
        "a", "/", " ", "\n", "\r", "\t", ":", "#", "-", "---", "...", "'", "\"", "\\", "no", "~", "1.10", "<<", "{",
        "*", "&", "\0", "é", "\u{a0}", "\u{200b}",
        "e\u{301}", "😀", "\u{85}", "\u{2028}", "\u{feff}", "\u{7f}", String(repeating: "long ", count: 30),
      ].map { Data($0.utf8) } + (format == "yaml" ? [Data([0xff])] : [])
    func bytes(_ count: ClosedRange<Int>) -> Data {
      Data((0..<Int.random(in: count, using: &random)).flatMap { _ in pieces.randomElement(using: &random)! })
    }
    let (source, copy, folder) = (try EtcdNode.boot(), try EtcdNode.boot(), TemporaryFolder())
    for _ in 0..<1500 { _ = try await source.put(.with { ($0.key, $0.value) = (bytes(1...4), bytes(0...4)) }) }
    try await CapturedSession(source).run("export '' \(folder.file("a.\(format)")) --format \(format)")
    try await CapturedSession(copy).run("import \(folder.file("a.\(format)"))")
    let (expected, found) = (try await RestoredKey.all(on: source), try await RestoredKey.all(on: copy))
    #expect(expected.count == found.count)
    let difference = zip(expected, found).first { $0 != $1 }
    #expect(difference == nil, "\(difference.map { [$0.key, $0.value, $1.key, $1.value].map(Array.init) } ?? [])")
    await source.close()
    await copy.close()
  }

  @Test("An export says what a map can't hold")
  func losses() async throws {
    let etcd = try EtcdNode.boot()
    #expect(
      try await CapturedSession(etcd).run("put a 1 --ttl 1h\nexport a --format yaml").errors.contains(
        "keys such as a would never expire"))
    #expect(
      try await CapturedSession(etcd).run("put key 1\nexport key --format json").errors.contains(
        "import this file with --format json"))
    let error = await #expect(throws: ShellError.self) {
      try await CapturedSession(etcd).run("put b $'\\xff'\nexport b --format json")
    }
    #expect(error?.message == "b contains binary data, which --format json cannot store")
    await etcd.close()
    #expect(
      try await imported(#"{"key":"a","value":"1"}"#.utf8, named: "a", "--format json").keys == [
        "key": "a", "value": "1",
      ])
  }
}
