import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import KeyCommands
@testable import Keyspace
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Export and import", .timeLimit(.minutes(5)))
struct ExportTests {
  private func fill(_ etcd: EtcdNode, _ random: inout SeededGenerator) async throws {
    for id in [Int64(0x1234), .min] { _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (id, 600) }) }
    for _ in 0..<3000 {
      func bytes(_ count: ClosedRange<Int>) -> Data {
        let alphabet: ClosedRange<UInt8> = Bool.random(using: &random) ? 0...255 : 32...126
        return Data((0..<Int.random(in: count, using: &random)).map { _ in UInt8.random(in: alphabet, using: &random) })
      }
      _ = try await etcd.put(
        .with {
          ($0.key, $0.value) = (bytes(1...20), bytes(0...50))
          $0.lease = [0, 0, 0, 0x1234, .min].randomElement(using: &random)!
        })
    }
  }

  @Test("Random keys and leases survive export and import, and an interrupted import can be repeated")
  func roundTrip() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let source = try EtcdNode.boot()
    try await fill(source, &random)
    let expected = try await RestoredKey.all(on: source)
    let folder = TemporaryFolder()
    let file = folder.file("keys")
    #expect(
      try await CapturedSession(source).run("export '' \(file)").output.hasPrefix("\(expected.count) keys exported at"))

    // The first half of the file, to imitate an import that was killed.
    let text = try Data(contentsOf: URL(filePath: file))
    let half = text[...(text[..<(text.count / 2)].lastIndex(of: 10) ?? 0)]
    try half.write(to: URL(filePath: folder.file("half")))
    let destination = try EtcdNode.boot()
    _ = try await CapturedSession(destination).run("import \(folder.file("half"))")
    let done = try await RestoredKey.all(on: destination).count
    #expect(done > 1000 && done < expected.count)

    let rest = expected.count - done
    let tally = "\(expected.count) keys: \(rest) new, 0 changed, \(done) unchanged\n"
    let preview = try await CapturedSession(destination).run("import \(file) --dry-run").output
    // By bytes, because a carriage return at the end of the last key forms one character with the line feed.
    #expect(preview.utf8.suffix(tally.utf8.count + 1).elementsEqual("\n\(tally)".utf8))
    #expect(try await RestoredKey.all(on: destination).count == done)
    #expect(try await CapturedSession(destination).run("import \(file)").output == tally)
    #expect(try await RestoredKey.all(on: destination) == expected)

    let revision = try await destination.currentRevision()
    _ = try await CapturedSession(destination).run("import \(file)")
    #expect(try await destination.currentRevision() == revision)
    await source.close()
    await destination.close()
  }

  @Test("If a file contains a key twice, the last value counts")
  func repeated() async throws {
    let folder = TemporaryFolder()
    let lines = (0..<5000).map { #"{"key":"k\#($0 % 700)","value":"\#($0)"}"# }
    try Data(lines.joined(separator: "\n").utf8).write(to: URL(filePath: folder.file("keys")))
    let etcd = try EtcdNode.boot()
    _ = try await CapturedSession(etcd).run("import \(folder.file("keys"))")
    let contents = try await RestoredKey.all(on: etcd)
    #expect(contents.count == 700)
    for (key, value) in contents.map({ ($0.key, $0.value) }) {
      let number = Int(String(decoding: key.dropFirst(), as: UTF8.self))!
      #expect(String(decoding: value, as: UTF8.self) == "\(number + (number < 100 ? 4900 : 4200))")
    }
    await etcd.close()
  }

  @Test("The last value also counts if the store has it already", arguments: [("/d/a", ""), ("a", " --into /d")])
  func repeatedAsStored(key: String, flags: String) async throws {
    let folder = TemporaryFolder()
    // With --into, the names ascend, and yet two are the same key.
    let lines = [(flags.isEmpty ? "/d/0" : "/0", "x"), (flags.isEmpty ? "/d/a" : "/a", "other"), (key, "stored")].map {
      #"{"key":"\#($0)","value":"\#($1)","create_revision":2,"mod_revision":2,"version":1}"# + "\n"
    }
    try Data(lines.joined().utf8).write(to: URL(filePath: folder.file("keys")))
    let etcd = try EtcdNode.boot()
    #expect(
      try await CapturedSession(etcd).run("put /d/a stored\nimport \(folder.file("keys"))\(flags)\nget /d/a").output
        .hasSuffix("/d/a\nstored\n"))
    await etcd.close()
  }

  @Test("A pipe can be imported, even after its writer has exited")
  func pipes() async throws {
    let folder = TemporaryFolder()
    let pipes = (0..<10).map { folder.file("pipe\($0)") }
    for pipe in pipes { try #require(mkfifo(pipe, 0o600) == 0) }
    let writing = #"for pipe; do echo '{"key":"a","value":"1"}' >$pipe; done"#
    try await withChildTasks { children in
      let writer = children.start { try await Program.run("sh", ["-c", writing, "sh"] + pipes) }
      let script = pipes.map { "import \($0)\n" }.joined()
      #expect(try await Program.run(Program.etch, ["--nodes", "1", "-c", script], timeout: .seconds(20)).status == 0)
      _ = try await writer.value()
    }
  }

  @Test("An export writes to pipes and standard output, and through links")
  func targets() async throws {
    let folder = TemporaryFolder()
    let etcd = try EtcdNode.boot()
    _ = try await CapturedSession(etcd).run("put a 1")
    let lines = try await CapturedSession(etcd).run("export ''").output
    #expect(try await CapturedSession(etcd).run("export '' -").output == lines)

    let pipe = folder.file("pipe")
    try #require(mkfifo(pipe, 0o600) == 0)
    try await withChildTasks { children in
      let reader = children.start { try await Program.run("cat", [pipe], timeout: .seconds(20)) }
      _ = try await CapturedSession(etcd).run("export '' \(pipe)")
      let read = try await reader.value()
      #expect(read.text == lines)

      let file = try folder.write("old", to: "file")
      let link = folder.file("link")
      try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: file)
      _ = try await CapturedSession(etcd).run("export '' \(link)")
      #expect(try folder.read("file") == lines)
      #expect(try FileManager.default.destinationOfSymbolicLink(atPath: link) == file)
      await etcd.close()
    }
  }

  @Test("A list of keys without values cannot be imported")
  func keysOnly() async throws {
    let etcd = try EtcdNode.boot()
    _ = try await CapturedSession(etcd).run("put a ''")
    #expect(try await CapturedSession(etcd).run("get a -w ndjson").output.contains(#""value":"""#))
    #expect(try await !CapturedSession(etcd).run("get a --keys-only -w ndjson").output.contains("value"))
    await etcd.close()
  }

  @Test(
    "Other forms of JSON are imported as well: arrays, laid out, etcdctl's, and UTF-16",
    arguments: [
      #"[{"key":"a","value":"1"},{"key":"ü","value":"{2}"}]"#,
      "[\r\n  {\r\n    \"key\": \"a\",\r\n    \"value\": \"1\"\r\n  },\r\n\r\n  {\"key\": \"ü\", \"value\": \"{2}\"}\r\n]",
      " \t\n{\n\"key\":\"a\",\"value\":\"1\"\n}\n\n{\"key\":\"ü\",\n\"value\":\"{2}\"}",
      #"[{"key":"YQ==","create_revision":2,"version":1,"value":"MQ=="},{"key":"w7w=","create_revision":3,"value":"ezJ9"}]"#,
      #"{"key":"YQ==","create_revision":2,"value":"MQ==","lease":0}"# + "\n"
        + #"{"key":"w7w=","create_revision":3,"value":"ezJ9"}"#,
      #"[{"key":"a","value":"1","create_revision":2},{"key":"ü","value":"{2}","create_revision":3}]"#,
      #"{"create_revision":2,"key":"a","value":"1"} "# + "\n" + #"{"create_revision":3,"key":"ü","value":"{2}"}"#,
      #"{"header":{"revision":9},"kvs":[{"key":"YQ==","create_revision":2,"value":"MQ=="},{"key":"w7w=","value":"ezJ9"}],"count":2}"#,
    ])
  func forms(text: String) async throws {
    let folder = TemporaryFolder()
    let file = folder.file("keys")
    let wide = text.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
    for bytes in [Array(text.utf8), [0xef, 0xbb, 0xbf] + text.utf8, [0xff, 0xfe] + wide] {
      try Data(bytes).write(to: URL(filePath: file))
      let etcd = try EtcdNode.boot()
      #expect(
        try await CapturedSession(etcd).run("import \(file)").output == "2 keys: 2 new, 0 changed, 0 unchanged\n"
      )
      #expect(
        try await RestoredKey.all(on: etcd) == [
          RestoredKey(key: "a".data, value: "1".data, lease: 0),
          RestoredKey(key: "ü".data, value: "{2}".data, lease: 0),
        ])
      await etcd.close()
    }
  }

  @Test("The error for a compressed file or another encoding has its name")
  func encodings() async throws {
    let folder = TemporaryFolder()
    let file = folder.file("keys")
    for (bytes, expected) in [
      ([0x1f, 0x8b, 8], "is compressed with gzip"), (Array("PK\u{3}\u{4}".utf8), "is a zip archive"),
      ([0x7b, 0, 0x7d, 0], "or UTF-16 without a byte order mark"),
      (Array("{\"key\":\"a\",\"value\":\"".utf8) + [0xfc] + "\"}".utf8, "is not in UTF-8"),
    ] as [([UInt8], String)] {
      try Data(bytes).write(to: URL(filePath: file))
      let etcd = try EtcdNode.boot()
      let error = await #expect(throws: ShellError.self) { _ = try await CapturedSession(etcd).run("import \(file)") }
      let text = [error?.message, error?.cause].compactMap(\.self).joined(separator: "\n")
      #expect(text.contains(expected))
      await etcd.close()
    }
  }

  @Test(
    "A file that is not an export is refused with its line number",
    arguments: [
      ("{\"key\":\"a\",\"value\":\"1\"}\nnonsense", "line 2 of FILE is not JSON"),
      ("{\"value\":\"1\"}", "line 1 of FILE has no key"), ("{\"key\":\"a\"}", "line 1 of FILE has no value"),
      ("\n{\"key\":\"a\",\"value\":\"1\"", "line 2 of FILE starts a JSON value that is never closed"),
      ("{\"key\":\"a\",\"value\":\"1\n{}", "line 1 of FILE has an unterminated string"),
      ("{\"key\":\"a\",\"value\":\"1\",\"lease\":\"x\"}", "line 1 of FILE has an invalid lease ID"),
      ("[1]", "line 1 of FILE contains JSON that is not a key-value record"),
      ("{\"key_base64\":\"*\"}", "line 1 of FILE has invalid Base64 in the field key_base64"),
      ("{\"kvs\":[{\"key\":\"YQ==\"}]}", "line 1 of FILE has keys without values"),
      (
        #"[{"create_revision":2,"key":"YQ==","value":"MQ=="}]"#,
        "line 1 of FILE is ambiguous: the data could be plain text or Base64"
      ),
    ])
  func malformed(text: String, message: String) async throws {
    let folder = TemporaryFolder()
    let file = folder.file("keys")
    try text.data.write(to: URL(filePath: file))
    let etcd = try EtcdNode.boot()
    let error = await #expect(throws: ShellError.self) { _ = try await CapturedSession(etcd).run("import \(file)") }
    #expect(error?.message == message.replacing("FILE", with: file))
    await etcd.close()
  }
}
