import Foundation
import TestSupport
import Testing

/// Runs the deepest input that etch accepts, with the 512 KiB of stack that macOS gives to threads.
@Suite(.timeLimit(.minutes(5)))
struct NestingLimitTests {
  struct Case: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let limit: Int
    /// The script and its file `input`, for a depth.
    let make: @Sendable (_ depth: Int) -> (lines: [String], input: [UInt8])
    /// Printed at the limit, and not one level beyond it.
    let evidence: String
  }

  private static let smallStack = #"ulimit -s 512; exec "$0" "$@""#
  /// Every command that prints or searches a value by its fields.
  private static let showValue = ["put k < input", "get k", "grep leaf", "put k other", "log k", "diff k 2 3"]

  private static func nest(_ core: String, in opening: String, _ closing: String, depth: Int) -> String {
    String(repeating: opening, count: depth) + core + String(repeating: closing, count: depth)
  }

  private static func jsonMaps(_ depth: Int) -> [UInt8] {
    Array(nest(#""leaf""#, in: #"{"a":"#, "}", depth: depth).utf8)
  }

  /// Protobuf messages that each have the next one as field 1.
  private static func messages(_ depth: Int) -> [UInt8] {
    (0...depth).reduce(Array("leaf of the tree".utf8)) { inner, _ in field(1, inner) }
  }

  private static func field(_ number: UInt8, _ content: [UInt8]) -> [UInt8] {
    let length = content.count < 128 ? [content.count] : [content.count & 127 | 128, content.count >> 7]
    return [number << 3 | 2] + length.map(UInt8.init) + content
  }

  private static func importing(_ flags: String) -> [String] {
    ["import input \(flags)", "export '' --format json --depth 1", "export '' --format yaml --nested", "echo imported"]
  }

  @Test("With a small stack, a closed pipe still ends etch silently")
  func closedPipe() async throws {
    let script = #"ulimit -s 512; yes 'echo line' | "$ETCH" --nodes 1 | head -n 1; echo "${PIPESTATUS[1]}""#
    let folder = TemporaryFolder()
    let output = try await folder.bash(script)
    #expect(output.text == "line\n141\n" && !output.errorText.contains("Error"), "\(output)")
  }

  static let cases = [
    Case(
      testDescription: "JSON maps", limit: 1000, make: { (importing("--format json"), jsonMaps($0)) },
      evidence: "imported\r\n"),
    Case(
      testDescription: "JSON as one value", limit: 1000, make: { (importing("--format json --depth 1"), jsonMaps($0)) },
      evidence: "imported\r\n"),
    Case(
      testDescription: "JSON lists", limit: 1000,
      make: {
        (importing("--format json --spread-lists"), Array(#"{"a":\#(nest("1", in: "[", "]", depth: $0 - 1))}"#.utf8))
      }, evidence: "imported\r\n"),
    Case(
      testDescription: "YAML", limit: 100,
      make: { (importing("--format yaml"), Array(nest("leaf", in: "{a: ", "}", depth: $0).utf8)) },
      evidence: "imported\r\n"),
    Case(
      testDescription: "a JSON value", limit: 100, make: { (showValue, jsonMaps($0)) }, evidence: #""a": "leaf""#),
    Case(
      testDescription: "a YAML value", limit: 100,
      make: { depth in
        let old = "b: 1\na: " + nest("leaf", in: "{a: ", "}", depth: depth - 1)
        return (["put k < input", "put k '\(old.replacing("leaf", with: "new"))'", "log k"], Array(old.utf8))
      }, evidence: ".a.a.a"),
    Case(
      testDescription: "a CBOR value", limit: 100,
      make: { depth in
        let head = [0xd9, 0xd9, 0xf7, 0xa3] + Array("japiVersionbv1dkindcPodaa".utf8)
        return (showValue, head + [UInt8](repeating: 0x81, count: depth - 1) + "dleaf".utf8)
      }, evidence: "- - leaf"),
    Case(
      testDescription: "a protobuf value", limit: 64, make: { (showValue, messages($0)) },
      evidence: ": leaf of the tree"),
    Case(
      testDescription: "a Kubernetes object", limit: 64,
      make: { depth in
        // Field 15 of a pod is unknown, and its content is on the third level.
        let type = field(1, Array("v1".utf8)) + field(2, Array("Pod".utf8))
        return (showValue, Array("k8s\0".utf8) + field(1, type) + field(2, field(15, messages(depth - 2))))
      }, evidence: ": leaf of the tree"),
    Case(
      testDescription: "groups in a regular expression", limit: 62,
      make: { (["put found a", "grep -l '\(nest("a", in: "(", ")+", depth: $0))'"], []) }, evidence: "found"),
    Case(
      testDescription: "brackets in a regular expression", limit: 64,
      make: { (["put found a", "grep -l '\(nest("a", in: "[", "]", depth: $0))'"], []) }, evidence: "found"),
    Case(
      testDescription: "commands in commands", limit: 64,
      make: { ([nest("echo reached", in: "repeat 1 ", "", depth: $0 - 1)], []) }, evidence: "reached\r\n"),
    Case(
      testDescription: "scripts in scripts", limit: 18,
      make: { depth in
        let writes = (1..<depth).map { "!echo source \($0 + 1) > \($0)" } + ["!echo echo reached > \(depth)"]
        return (writes + ["source 1"], [])
      }, evidence: "reached\r\n"),
  ]

  /// A remote cluster's commands run on the client's event loop, and an embedded one's on the threads for tasks.
  @Test("The shell follows input to its limit, and no further", arguments: cases, [false, true])
  func shell(nesting: Case, isRemote: Bool) throws {
    for depth in [nesting.limit, nesting.limit + 1] {
      let folder = TemporaryFolder()
      let (lines, input) = nesting.make(depth)
      _ = try folder.write(lines.joined(separator: "\n"), to: "script")
      try Data(input).write(to: URL(fileURLWithPath: folder.file("input")))
      let client = isRemote ? ["--", Program.etch] : []
      let terminal = try PseudoTerminal.run(
        "sh",
        arguments: ["-c", "cd '\(folder.path)'; " + Self.smallStack, Program.etch, "--nodes", "1"] + client + [
          "-f", "script",
        ], environment: ["PAGER": "cat", "NO_COLOR": "1"])
      let waitStatus = try terminal.waitForExit()
      let status = waitStatus & 0x7f == 0 ? waitStatus >> 8 : 128 + (waitStatus & 0x7f)
      let isAtLimit = depth == nesting.limit
      let report = "depth \(depth), status \(status): \(terminal.output.suffix(500))"
      #expect(isAtLimit ? status == 0 : status <= 128, "\(report)")
      #expect(terminal.output.contains(nesting.evidence) == isAtLimit, "\(report)")
      withExtendedLifetime(folder) {}
    }
  }

  @Test("A server answers the deepest requests, and replays them from its log")
  func server() async throws {
    let folder = TemporaryFolder()
    let port = FreePort.pick()
    let url = "http://127.0.0.1:\(port)"
    let flags = ["--data-dir", folder.file("data"), "--listen-client-urls", url, "--advertise-client-urls", url]
    func start() async throws -> ServedProcess {
      try await .start(["-c", Self.smallStack, Program.etch, "serve"] + flags, program: "sh", isServe: false)
    }
    func post(_ method: String, _ body: String) async throws -> String {
      try await HTTPClient.request("POST", "/v3/kv/\(method)", body: body, to: port).body
    }
    func transaction(_ operation: String, depth: Int) async throws -> String {
      let innermost = #"{"success":[\#(operation)]}"#
      return try await post("txn", Self.nest(innermost, in: #"{"success":[{"request_txn":"#, "}]}", depth: depth))
    }
    func range(depth: Int) async throws -> String {
      try await post("range", #"{"key":"aw==","unknown":\#(Self.nest("1", in: "[", "]", depth: depth - 1))}"#)
    }
    let put = #"{"request_put":{"key":"aw==","value":"bGVhZg=="}}"#

    let first = try await start()
    #expect(try await transaction(put, depth: 48).contains("response_put"))
    #expect(try await transaction(#"{"request_range":{"key":"aw=="}}"#, depth: 48).contains("bGVhZg=="))
    for depth in [49, 330] { #expect(try await transaction(put, depth: depth).contains(#""error""#)) }
    #expect(try await range(depth: 1001).contains("exceeded max depth"))
    _ = await first.end(by: SIGKILL)

    let second = try await start()
    #expect(try await range(depth: 1000).contains("bGVhZg=="))
    _ = await second.end(by: SIGKILL)
  }
}
