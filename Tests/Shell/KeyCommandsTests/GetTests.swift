import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellOutput
@testable import ShellTestSupport

@Suite("get, and the commands that take names like it", .timeLimit(.minutes(2)))
struct GetTests {
  @Test("Reads accept directories, patterns and parts of names, and say what they did not find")
  func reads() async throws {
    let prompt = try await AnsweredPrompt(keys: SampleKeys.all)
    let cases: KeyValuePairs = [
      "get /b/": "/b/x\n1\n/b/y\n1\n", "get /b/*": "/b/x\n1\n/b/y\n1\n", "get --prefix /b/*": "/b/x\n1\n/b/y\n1\n",
      "get /*/x": "/a/x\n1\n/b/x\n1\n", "grep -l 1 /b/*": "/b/x\n/b/y\n", "grep 1 /b/x": "/b/x:1\n",
      "ls /a/d /b": "/a/d/x\n/b/x\n/b/y\n", "ls /*/d": "/a/d/x\n", "ls */y": "/b/y\n",
      "find -i userservice": "/a/UserService\n",
      "find serv": "/a/UserService\nno exact match; showing names that contain serv, ignoring case\n",
      "find z /a": "no names match z under /a/\n", "grep z": "no values match z\n", "keys z*": "no keys match z*\n",
      "log /z/": "no changes found for /z/\n", "diff /a/x /b/x": "no differences found\n",
      "diff -r /a /b --keys-only": "- /a/UserService\n- /a/d/x\n+ /b/y\n", "diff /a/d/ /b": "+++ /b/y@6\n+1\n",
    ]
    for (line, expected) in cases { #expect(try await prompt.type(line) == expected, "\(line)") }
    #expect(try await prompt.type("log /b/").contains("/b/y@6 PUT"))
    let folder = TemporaryFolder()
    _ = try await prompt.type("export /b/ \(folder.file("b.ndjson"))")
    #expect(try await prompt.type("diff --with \(folder.file("b.ndjson"))") == "an import would change nothing\n")
  }

  @Test(
    "Scripts get none of these",
    arguments: [
      ("get /b/", 4), ("get /b/*", 4), ("log /b/", 4), ("ls /*/d", 128), ("rm /b/*", 128), ("find serv", 0),
      ("ls /a /b", 128),
      ("rm /a/x /b/x", 128), ("assert --fails rm /a/x /b/x", 128),
    ])
  func scripts(line: String, status: Int) async throws {
    let result = try await SampleKeys.script(line)
    #expect(Int(result.status) == status && result.output.isEmpty)
  }

  @Test("Neither a quoted name nor the current directory is a pattern")
  func literals() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/?/x", "/b/", "/b/*", "/b/x"])
    #expect(try await prompt.type("get '/b/'") == "'/b/'\n1\n")
    try await prompt.type("rm '/b/*'\ncd '/?'\nrm *", answering: "y", "y")
    #expect(try await prompt.contents == ["/b/=1", "/b/x=1"])
  }

  @Test("jq gets a Kubernetes object as JSON, and other programs get the stored bytes")
  func pipes() async throws {
    let prompt = try await AnsweredPrompt()
    let folder = TemporaryFolder()
    let jq = try await folder.makeCat(named: "jq")
    let put = "put /registry/pods/a \(quotedPod("a"))"
    try await prompt.type(put)
    func piped(_ line: String) async throws -> String {
      try await prompt.type("\(line) > \(folder.file("out"))")
      return try folder.read("out")
    }
    for arguments in ["/registry/pods/a", "/registry/pods/a -w json", "/registry/pods/"] {
      #expect(try await piped("get \(arguments) | \(jq) .metadata").contains(#""name":"a""#), "\(arguments)")
      #expect(try await piped("get /registry/pods/a | cat").hasPrefix("k8s"))
    }
    #expect(try await piped("get /registry/pods/a -w json | \(jq) .kvs").hasPrefix(#"{"header""#))
    #expect(try await piped("diff --prefix /registry/ 1 | cat").contains("+kind: Pod"))
    _ = try await SampleKeys.script("\(put)\nget /registry/pods/a | \(jq) .metadata > \(folder.file("json"))")
    #expect(try folder.read("json").contains(#""name":"a""#))
  }

  @Test(
    "A range that is printed page by page reads as one response",
    arguments: [OutputFormat.simple, .json, .fields, .protobuf, .ndjson], [0, 1, 700])
  func pages(format: OutputFormat, count: Int) async throws {
    let node = try EtcdNode.boot()
    for number in 0..<count { _ = try await node.put(PutRequest("/k/\(number)", "v\"\(number)")) }
    var whole = ByteWriter()
    try OutputWriter(format: format).write(.range(try await node.range(RangeRequest("/k/", "/k0"))), to: &whole)

    let captured = CapturedSession(node)
    try await captured.run("get --prefix /k/ -w \(format.rawValue)")
    #expect(captured.sink.output == String(decoding: whole.bytes, as: UTF8.self))
  }

  @Test("-o json gives jq the objects, unless it asks for the response")
  func objectsForJQ() async throws {
    let stage = try Stage(on: try EtcdNode.boot(), mode: .prompt)
    let jq = try await stage.folder.makeCat(named: "jq")
    let event = #"{"apiVersion":"v1","count":7,"kind":"Event","metadata":{"uid":"1"}}"#
    await stage.run("put /r/a '\(event)'\nput /r/b '\(event)'")
    let copy = stage.folder.file("all.kind")
    for flags in ["", "--limit 5"] {
      for filter in [".metadata", ".kvs", ".count", ".", ".count | tee \(copy)"] {
        await stage.run("get --prefix /r/ \(flags) -o json | \(jq) \(filter) > out.txt")
        let text = try stage.folder.read("out.txt")
        #expect(filter == ".metadata" ? text == "\(event)\n\(event)\n" : text.hasPrefix(#"{"header""#), "\(text)")
      }
    }
    await stage.session.end()
  }

  @Test func nameWithBracketsGetsOneHint() async throws {
    let stage = try Stage(on: try EtcdNode.boot(), mode: .prompt)
    let errors = await stage.run("put '/s[0]' 1\nget /s[0]").errors
    #expect(errors.contains(#"type /s\[0]"#) && !errors.contains("quote"))
    await stage.session.end()
  }
}
