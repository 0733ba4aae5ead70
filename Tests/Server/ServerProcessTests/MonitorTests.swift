import Foundation
import TestSupport
import Testing

@Suite("monitor", .timeLimit(.minutes(5))) struct MonitorTests {
  private let folder = TemporaryFolder()

  private func run(_ script: String, flags: String = "") async throws -> Program.Output {
    try await folder.bash(#""$ETCH" --listen http://127.0.0.1:0 \#(flags) -f s.etch"#, etchScript: script)
  }

  @Test("Calls under the prefix are shown with their time, client, result and duration", arguments: ["", "--nodes 3"])
  func calls(flags: String) async throws {
    try folder.write(
      """
      put /app/port 8080
      put /other 1
      get /app/prot
      get /a /c --count-only -w fields
      get /app/port --rev 99
      txn if version("/other") = "7" then put /app/x 1
      del --prefix /app/
      """, to: "app.etch")
    let output = try await run("monitor /app/ &\n!sh client --keep-going -f app.etch >&2 || true", flags: flags)
    let line = /[-\d ]*\d\d:\d\d:\d\d\.\d{3} 127\.0\.0\.1:\d+ (node-\d )?(.*) \([\d.]+ [µm]?s\)/
    let matches = try output.text.split(separator: "\n").map { try #require($0.wholeMatch(of: line)) }
    #expect(matches.allSatisfy { ($0.1 == nil) == flags.isEmpty && !$0.2.hasPrefix("Put /other") })
    for expected in [
      "Put /app/port size=4 -> OK", "Range /app/prot -> not found", "Range /a../c count-only -> 1 found",
      "Range /app/port rev=99 -> error: etcdserver: mvcc: required revision is a future revision",
      "Txn if(/other version=7) then(put /app/x) -> comparison failed", "DeleteRange /app/* -> 1 deleted",
    ] {
      #expect(matches.contains { $0.2 == expected }, "\(expected): \(output)")
    }
  }

  @Test("Refused HTTP requests are shown without their bodies and queries")
  func refusedRequests() async throws {
    try folder.write(
      #"""
      send() {
        exec 3<>"/dev/tcp/127.0.0.1/${ETCH_ENDPOINTS##*:}"
        printf '%s HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s' "$1" ${#2} "$2" >&3; read -r <&3
      }
      send 'PUT /v2/keys/a?value=hunter2'; send 'POST /v3/kv/get'; send 'GET /v3/kv/range'
      send 'POST /v3/kv/put' '{"key":"hunter2!"}'
      """#, to: "app")
    let output = try await run("monitor &\n!bash app")
    #expect(
      output.text.matches(of: /HTTP (.*)/).map(\.1) == [
        #""PUT /v2/keys/a" -> error: unknown path"#, #""POST /v3/kv/get" -> error: unknown path"#,
        #""GET /v3/kv/range" -> error: the method must be POST"#,
        #""POST /v3/kv/put" -> error: invalid JSON or base64"#,
      ], "\(output)")
  }

  @Test("ndjson has no values, passwords or tokens")
  func secrets() async throws {
    let output = try await run(
      """
      monitor -w ndjson &
      !sh client -c 'user add root:hunter2' -c 'auth enable' >&2
      !sh client --user root:hunter2 put /k hunter2 >&2
      """)
    let calls = try output.text.split(separator: "\n").map {
      try #require(JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any])
    }
    let login = try #require(calls.first { $0["method"] as? String == "Authenticate" }, "\(output)")
    #expect(login["arguments"] as? [String] == [#"user="root""#] && login["result"] as? String == "OK")
    #expect(
      login.keys.sorted() == ["arguments", "client", "keys", "method", "microseconds", "node", "ok", "result", "time"])
    #expect(output.text.contains(#""keys":[{"key":"/k"}]"#) && !output.text.contains("hunter2"), "\(output)")
  }

  @Test("A watch that was opened earlier is listed and monitored until it ends")
  func watches() throws {
    func send(_ lines: String, to shell: Conversation, until end: String) throws -> String {
      try shell.write(lines + "\n")
      return String(decoding: try shell.answer { String(decoding: $0, as: UTF8.self).contains(end) }, as: UTF8.self)
    }
    let url = "http://127.0.0.1:\(FreePort.pick())"
    let node = try Conversation(Program.etch, ["--listen", url])
    _ = try send("echo ready", to: node, until: "ready")
    let client = try Conversation(Program.etch, ["--endpoints", url])
    _ = try send("watch --prefix /app/ &\necho ready", to: client, until: "ready")
    let list = "monitor --clients -w ndjson\necho done"
    #expect(try send(list, to: node, until: "done").contains(#""watches":[{"key":"/app/","range_end":"/app0"}]"#))
    _ = try send("monitor &\nput /app/a 1", to: node, until: "Watch /app/* -> 1 event")
    try client.write("unwatch 1\n")
    _ = try send("", to: node, until: "Watch /app/* -> canceled")
    #expect(try !send(list, to: node, until: "done").contains("range_end"))
    #expect(try client.end().status == 0 && node.end().status == 0)
  }

  @Test("Output that nobody reads delays no client, and every call is printed or counted", .mergeTier)
  func dropped() async throws {
    let key = String(repeating: "k", count: 500_000)
    try folder.write(String(repeating: "del \(key)\n", count: 80), to: "app.etch")
    let output = try await folder.bash(
      """
      mkfifo finished
      "$ETCH" --listen http://127.0.0.1:0 -f s.etch | { cat finished; cut -c 1-200; }
      """, etchScript: "monitor k -w ndjson &\n!sh client -f app.etch >/dev/null; echo > finished")
    let droppedCount = output.text.matches(of: /"dropped":(\d+)/).compactMap { Int($0.1) }.reduce(0, +)
    #expect(droppedCount > 0 && droppedCount + output.text.ranges(of: "DeleteRange").count == 80, "\(output)")
  }

  @Test("A remote cluster and a node without ports are explained")
  func unavailable() async throws {
    let remote = try await run("!sh client monitor /app/")
    #expect(remote.status == 4 && remote.errorText.contains("watch --prefix /app/"), "\(remote)")
    let closed = try await folder.bash(#""$ETCH" --nodes 1 -c monitor"#)
    #expect(closed.status == 128 && closed.errorText.contains("--listen"), "\(closed)")
  }

  @Test("etch serve logs the port that it got, and each call at the debug level")
  func debugLog() throws {
    let server = try Conversation(
      Program.etch,
      [
        "serve", "--data-dir", folder.file("d"), "--log-level", "debug", "--log-outputs", "stdout",
        "--listen-client-urls", "http://127.0.0.1:0", "--advertise-client-urls", "http://127.0.0.1:0",
        "--listen-peer-urls", "http://127.0.0.1:\(FreePort.pick())",
      ])
    func address(in log: [UInt8]) -> Substring? {
      String(decoding: log, as: UTF8.self).firstMatch(of: /serving client traffic.*"address":"([\d.:]+)"/)?.1
    }
    let endpoint = try #require(address(in: try server.answer { address(in: $0) != nil }))
    try #require(!endpoint.hasSuffix(":0"))
    _ = try Program.runBlocking(Program.etch, ["--endpoints", String(endpoint), "put", "/app/port", "hunter2"])
    let log = try server.end(by: SIGTERM).text
    #expect(log.contains(/"debug".*request stats.*\/app\/port/) && !log.contains("hunter2"), "\(log)")
  }
}
