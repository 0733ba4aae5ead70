import EtcdAPI
import EtcdServer
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellInput

@Suite("Key commands do what was meant at the prompt, and stay exact in scripts", .timeLimit(.minutes(2)))
struct KeyConvenienceTests {
  private typealias Prompt = ConsentTests.Prompt

  private static let keys = ["/a/UserService", "/a/d/x", "/a/x", "/b/x", "/b/y"]

  private func script(_ text: String) async throws -> (status: Int32, output: String) {
    let captured = CapturedSession(try await Prompt(keys: Self.keys).etcd)
    let status = await captured.run(ScriptReader(name: "script", text: Array((text + "\n").utf8)))
    return (status, captured.sink.output)
  }

  @Test("Reads accept directories, patterns and parts of names, and say what they did not find")
  func reads() async throws {
    let prompt = try await Prompt(keys: Self.keys)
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
      ("get /b/", 4), ("get /b/*", 4), ("log /b/", 4), ("ls /*/d", 4), ("rm /b/*", 4), ("find serv", 0),
      ("ls /a /b", 128),
      ("rm /a/x /b/x", 128), ("assert --fails rm /a/x /b/x", 128), ("diff -r /a /b", 128),
    ])
  func scripts(line: String, status: Int) async throws {
    let result = try await script(line)
    #expect(Int(result.status) == status && result.output.isEmpty)
  }

  @Test("keys takes a prefix, or a pattern whose stars match slashes")
  func keyNames() async throws {
    #expect(try await script("keys /a*x\nkeys --prefix /a*\nkeys /a/U").output == "/a/d/x\n/a/x\n/a/UserService\n")
    #expect(try await script("cd /b\nkeys\nkeys *y").output == "/b/x\n/b/y\n/b/y\n")
  }

  @Test(
    "rm deletes exactly the selected keys, and only after a yes",
    arguments: [
      ("rm /a/x /b/y /a/x", "/a/x /b/y"), ("rm /*/x", "/a/x /b/x"), ("rm /a/*", "/a/UserService /a/x"),
      ("rm -r /a/[dx]", "/a/d/x /a/x"), ("rm -r /a/d /b/x", "/a/d/x /b/x"), ("rm /a/x /none", ""), ("rm /a/x /b", ""),
      ("rm '/b/*'", ""), ("rm */b/x", ""), ("rm /b/* --dry-run", ""), ("rm /a/x /b/x --with-value 1", ""),
      ("del /a/x /b/x", ""), ("del /b/*", "/b/x /b/y"),
    ])
  func removal(line: String, deleted: String) async throws {
    let prompt = try await Prompt(keys: Self.keys)
    try await prompt.type(line)
    #expect(try await prompt.contents.count == Self.keys.count)
    try await prompt.type(line, answering: "y")
    let left = try await prompt.contents
    #expect(Self.keys.filter { !left.contains("\($0)=1") }.joined(separator: " ") == deleted)
  }

  @Test("Neither a quoted name nor the current directory is a pattern")
  func literals() async throws {
    let prompt = try await Prompt(keys: ["/?/x", "/b/", "/b/*", "/b/x"])
    #expect(try await prompt.type("get '/b/'") == "'/b/'\n1\n")
    try await prompt.type("rm '/b/*'\ncd '/?'\nrm *", answering: "y", "y")
    #expect(try await prompt.contents == ["/b/=1", "/b/x=1"])
  }

  @Test("mv moves keys into a directory from mkdir, and refuses to leave a new key behind")
  func moves() async throws {
    let prompt = try await Prompt(keys: ["/in/a", "/in/b"])
    try await prompt.type("mkdir /old\nmv /in/a /old\nmv /in/b /old")
    prompt.person.meanwhile.withLock {
      $0 = { [etcd = prompt.etcd] in _ = try await etcd.put(PutRequest("/old/c", "1")) }
    }
    #expect(try await prompt.type("mv -r /old /new", answering: "y").contains("/old/c was changed in the meantime"))
    #expect(try await prompt.contents == ["/old/a=1", "/old/b=1", "/old/c=1"])
  }

  @Test(
    "put asks only before invalid JSON",
    arguments: [
      ("1", #"{"a":1,}"#, true), ("{}", "{a:1}", true), ("[1]", "[1,2", true), ("1", "[::1]:80", false),
      ("1", "{{name}}", false), ("{}", #"{"a":1}"#, false), ("{}", "off", false), ("{}", "port=1", true),
      ("1", "port=1", false),
    ])
  func json(old: String, new: String, asks: Bool) async throws {
    let prompt = try await Prompt()
    #expect(try await prompt.type("put /k '\(old)'\nput /k '\(new)'").contains("not valid JSON") == asks)
    #expect(try await prompt.contents == ["/k=\(asks ? old : new)"])
  }

  @Test("jq gets a Kubernetes object as JSON, and other programs get the stored bytes")
  func pipes() async throws {
    let prompt = try await Prompt()
    let folder = TemporaryFolder()
    let jq = try folder.write("#!/bin/sh\nexec cat\n", to: "jq")
    try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: jq)
    let put = "put /registry/pods/a \(FragileValueTests.pod("a"))"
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
    _ = try await script("\(put)\nget /registry/pods/a | \(jq) .metadata > \(folder.file("raw"))")
    #expect(try folder.read("raw").hasPrefix("k8s"))
  }
}
