import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("A pipeline that ends in put", .timeLimit(.minutes(5)))
struct PutPipelineTests {
  private static let modes = [Session.Mode.prompt, .script]

  private func stage(_ mode: Session.Mode = .prompt) async throws -> Stage {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest([.put("/config", #"{"port":80}"#)]))
    return try Stage(on: node, mode: mode, isTerminal: mode == .prompt)
  }

  @Test("It writes the output, shows the change, and can be undone")
  func writes() async throws {
    let stage = try await stage()
    let outcome = await stage.run("get /config | sed s/80/81/ | put /config")
    #expect(outcome.status == 0 && outcome.output.contains("80") && outcome.output.contains("81"), "\(outcome)")
    #expect(try await stage.contents() == ["/config": #"{"port":81}@3"#])
    await stage.run("undo")
    #expect(try await stage.contents() == ["/config": #"{"port":80}@4"#])
  }

  @Test(
    "It writes nothing unless every program succeeds with a valid value",
    arguments: [
      "false", "false | echo {}", "no-such-program", "true", "echo null", "sed s/}//", "sh -c 'echo {}; exit 3'",
      "sh -c 'echo {}; exit $((3))' | cat", "false $((1|2)) | echo {}", "false 2>/dev/null | echo {}",
    ], modes)
  func fails(programs: String, mode: Session.Mode) async throws {
    let stage = try await stage(mode)
    let outcome = await stage.run("get /config | \(programs) | put /config")
    #expect(outcome.status != 0 && outcome.errors.contains("nothing was written"), "\(outcome)")
    #expect(try await stage.contents() == ["/config": #"{"port":80}@2"#])
  }

  @Test("It writes nothing if another client has changed the key meanwhile")
  func race() async throws {
    let stage = try await stage()
    let (started, changed) = (stage.folder.file("started"), stage.folder.file("changed"))
    try await withChildTasks { children in
      let outcome = children.start {
        await stage.run(
          "get /config | sh -c 'touch \(started); until [ -e \(changed) ]; do sleep 0.02; done; cat' | put /config")
      }
      try await eventually { FileManager.default.fileExists(atPath: started) }
      _ = try await stage.node.txn(TxnRequest([.put("/config", "theirs")]))
      try stage.folder.write("", to: "changed")
      #expect(await outcome.value().status != 0)
      #expect(try await stage.contents() == ["/config": "theirs@3"])
    }
  }

  @Test("The names of several keys never become a value", arguments: modes)
  func pattern(mode: Session.Mode) async throws {
    let stage = try await stage(mode)
    #expect(await stage.run(":set patterns on\nget /conf* | tr a-z A-Z | put /other").status != 0)
    #expect(try await stage.contents().count == 1)
  }

  @Test("A secret stays hidden on its way to another key")
  func secret() async throws {
    let output = try await stage().run("put /a 1\nput /password hunter2\nget /password | put /a").output
    #expect(output.contains("changed /a ***") && !output.contains("hunter2"), "\(output)")
  }

  @Test("The key keeps its lease", arguments: modes)
  func lease(mode: Session.Mode) async throws {
    let stage = try await stage(mode)
    await stage.run("put /session 1 --ttl 600\nget /session | tr 1 2 | put /session")
    let stored = try await stage.node.range(RangeRequest("/session")).kvs.first
    #expect(stored?.value == Data("2".utf8) && stored?.lease != 0)
  }

  @Test("The program gets the value in every format", arguments: ["output json", "output ndjson", "hex on"], modes)
  func format(setting: String, mode: Session.Mode) async throws {
    let stage = try await stage(mode)
    await stage.run(":set \(setting)\nget /config | sed s/80/81/ | put /config")
    #expect(try await stage.contents() == ["/config": #"{"port":81}@3"#])
  }

  @Test("A script's text tool gets a Kubernetes object as YAML")
  func kubernetes() async throws {
    let stage = try await stage(.script)
    let outcome = await stage.run("put /pod \(quotedPod("web"))\nget /pod | grep name: | put /name")
    #expect(try await stage.contents()["/name"] == "  name: web@4", "\(outcome)")
  }

  @Test(
    "Where the prompt would ask, a script writes only with --yes",
    arguments: [
      ("put /k {\"id\":9007199254740993}", "sed s/993/992/", "rounded id"),
      ("put /k 1", #"echo '{"a":'"#, "not valid JSON"),
    ])
  func question(seed: String, program: String, problem: String) async throws {
    let stage = try await stage(.script)
    let outcome = await stage.run("\(seed)\nget /k | \(program) | put /k")
    #expect(outcome.status != 0 && outcome.errors.contains(problem), "\(outcome)")
    #expect(try await stage.contents()["/k"]?.hasSuffix("@3") == true)
    await stage.run("get /k | \(program) | put /k --yes")
    #expect(try await stage.contents()["/k"]?.hasSuffix("@4") == true)
  }

  @Test(
    "A script's modes keep their guarantees",
    arguments: [
      ("", "", 0, "3 ran"), ("--batch", "", 0, "3 ran"), ("--atomic", "", 0, "3 ran"),
      ("--atomic", "get /none", 4, "1 ran"),
      ("--readonly", "", 4, "1"), ("--check", "", 0, "1"),
      ("--check", "get /k | put /k --if-absent --if-rev 1", 128, "1"),
      ("--check --readonly", "", 4, "1"), ("--check --atomic", "get /k | put /k --ttl 5", 4, "1"),
      ("--dry-run", "", 4, "1"),
      ("--dry-run --run-let", "assert value(/k) = 3", 0, "1 ran"),
    ])
  func scriptModes(flags: String, lastLine: String, status: Int32, expected: String) async throws {
    let folder = TemporaryFolder()
    try folder.write("get /k | tee ran | tr 1 2 | put /k\nget /k | tr 2 3 | put /k\n\(lastLine)\n", to: "script")
    let output = try await folder.bash(
      """
      etch --data-dir d put /k 1 --ttl 600 >/dev/null
      etch --data-dir d \(flags) -f script >&2; status=$?
      etch --data-dir d -c 'assert lease(/k) != 0' && echo $(etch --data-dir d get /k --print-value-only; ls ran 2>&-)
      exit $status
      """)
    #expect(output.status == status && output.text == expected + "\n", "\(output)")
  }

  @Test("A program named put gets a pipe only through env")
  func program() async throws {
    let folder = TemporaryFolder()
    try folder.write("#!/bin/sh\necho \"$1\" $(cat)\n", to: "put")
    let output = try await folder.bash(
      "chmod +x put; PATH=$PATH:$PWD etch --nodes 1 -c 'put /a 1' -c 'get /a | put x' -c 'etch get x | put y' -c 'get y | env put z'"
    )
    #expect(output.status == 0 && output.text == "OK\nOK\nOK\nz 1\n", "\(output)")
  }

  @Test(
    "Binary output is stored as it is, and several lines end as their source does",
    arguments: [
      ("jwAR/kIK", "base64 -d", [0x8f, 0, 0x11, 0xfe, 0x42, 0x0a]),
      ("jwAR/kI=", "base64 -d", [0x8f, 0, 0x11, 0xfe, 0x42]),
      (#"$'a\nb\n'"#, "sort", [97, 10, 98, 10]), (#"$'a\nb'"#, "sort", [97, 10, 98]), (#"$'a\n'"#, "sort", [97]),
      (#"$'a\r\nb\r\n'"#, "cat", [97, 13, 10, 98, 13, 10]),
    ] as [(String, String, [UInt8])])
  func finalNewline(source: String, program: String, expected: [UInt8]) async throws {
    let stage = try await stage(.script)
    let outcome = await stage.run("put /in \(source)\nget /in | \(program) | put /out")
    #expect(try await stage.node.range(RangeRequest("/out")).kvs.first?.value == Data(expected), "\(outcome)")
  }

  @Test(
    "A key's own record is stored only with --yes",
    arguments: [
      "get /config -w json | cat | put /config", "get /config -w ndjson | put /config",
      "let v = get /config -w json | cat\nput /config $v",
    ])
  func record(lines: String) async throws {
    let stage = try await stage(.script)
    let outcome = await stage.run(lines)
    #expect(outcome.status == 128 && outcome.errors.contains("whole record"), "\(outcome)")
    #expect(try await stage.contents() == ["/config": #"{"port":80}@2"#])
    #expect(await stage.run(lines + " --yes").status == 0)
  }

  @Test(
    "Rounding is judged against the source",
    arguments: [
      ("get /odd | sed s/993/992/ | put /new", false), ("get /odd | tr -dc 0-9 | sed s/993/992/ | put /new", false),
      ("get /even | cat | put /odd", true), ("get /odd | sed s/993/995/ | put /new", true),
    ])
  func rounding(line: String, isStored: Bool) async throws {
    let seed = #"put /odd {"id":9007199254740993}\#nput /even {"id":9007199254740992}"#
    let outcome = try await stage(.script).run("\(seed)\n\(line)")
    #expect((outcome.status == 0) == isStored && outcome.errors.contains("rounded id") != isStored, "\(outcome)")
  }

  @Test("--lease 0 detaches the key from its lease")
  func detaching() async throws {
    let stage = try await stage(.script)
    await stage.run("put /session 1 --ttl 600\nget /session | tr 1 2 | put /session --lease 0")
    let stored = try await stage.node.range(RangeRequest("/session")).kvs.first
    #expect(stored?.value == Data("2".utf8) && stored?.lease == 0)
  }

  @Test("Only a -w on the line changes what let stores from a pipeline")
  func letFormat() async throws {
    let stage = try await stage(.script)
    await stage.run(
      ":set output ndjson\nlet a = get /config | cat\nlet b = get /config -w json | cat\nput /a $a\nput /b $b")
    let contents = try await stage.contents()
    #expect(contents["/a"] == #"{"port":80}@3"# && contents["/b"]?.hasPrefix(#"{"header""#) == true, "\(contents)")
  }

  @Test("Of two scripts that edit one counter at once, one fails")
  func counter() async throws {
    let node = try EtcdNode.boot()
    let folder = TemporaryFolder()
    _ = try await node.put(PutRequest("/counter", "1"))
    let statuses = try await withThrowingTaskGroup(of: Int32.self) { group in
      for (own, other) in [("a", "b"), ("b", "a")] {
        // Each program waits until the other script has read the counter too.
        let wait = "touch \(folder.file(own)); until [ -e \(folder.file(other)) ]; do sleep 0.02; done"
        let stage = try Stage(on: node)
        group.addTask { await stage.run("get /counter | sh -c '\(wait); expr $(cat) + 1' | put /counter").status }
      }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    let stored = try await node.range(RangeRequest("/counter")).kvs[0]
    #expect(statuses.sorted() == [0, 4] && stored.value == Data("2".utf8) && stored.version == 2)
  }

  @Test("put says whether it has created or changed a key")
  func reports() async throws {
    let stage = try await stage()
    let output = await stage.run("put /port 80\nput /port 81\nput /port 81").output
    let lines = output.replacing(/\u{1B}\[[0-9;]*m/, with: "").lines()
    #expect(lines == ["OK, created /port = 80", "OK, changed /port 80 → 81", "OK, rewrote /port  value unchanged"])
  }
}
