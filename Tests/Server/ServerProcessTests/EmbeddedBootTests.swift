import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import ServerProcess

@Suite("Starting embedded nodes", .timeLimit(.minutes(5))) struct EmbeddedBootTests {
  private let folder = TemporaryFolder()

  @Test(
    "A node advertises the address that it listens on",
    arguments: [
      "--listen http://127.0.0.1:0 --from-snapshot s.db", "--listen 127.0.0.1:0 --from-snapshot s.db --data-dir d",
      "--listen :0", "--listen 0 --nodes 1",
    ])
  func advertised(flags: String) async throws {
    let output = try await folder.bash(
      #""$ETCH" --nodes 1 -c 'put a 1' -c 'snapshot save s.db' >&2 && "$ETCH" \#(flags) -f s.etch"#,
      etchScript: "!printenv ETCH_ENDPOINTS\n!sh client member list")
    let lines = output.text.split(separator: "\n")
    try #require(lines.count == 2, "\(output)")
    #expect(lines[0].hasPrefix("http://127.0.0.1:") && lines[1].contains(", \(lines[0]),"), "\(output)")
  }

  @Test("A chosen port is not chosen again while its node isn't listening")
  func reserved() throws {
    // Among 500 ports that are chosen and released, two are almost always equal.
    let sessions = try (0..<500).map { _ in try EmbeddedPorts(EmbeddedOptions(addresses: ["127.0.0.1:0"])) }
    #expect(Set(try sessions.map { try $0.urlsOfSingleNode() }).count == sessions.count)
  }

  @Test(
    "A mistyped data directory never replaces a backup, even at the second attempt",
    arguments: ["snapshot save b.db", "-c 'snapshot save b.db'", "-c 'export / b.db'"])
  func mistyped(command: String) async throws {
    let output = try await folder.bash(
      """
      echo backup > b.db; touch -t 202001010000 b.db
      for attempt in 1 2; do "$ETCH" --data-dir dta \(command); echo $?; done; cat b.db
      """)
    let status = command.hasPrefix("-c") ? 128 : 1  // A single command doesn't even create the directory.
    #expect(output.text == "\(status)\n\(status)\nbackup\n", "\(output.errorText)")
  }

  @Test("A data directory with keys may replace any backup")
  func intended() async throws {
    let output = try await folder.bash(
      """
      set -e
      echo backup > b.db
      touch -t 202001010000 b.db; "$ETCH" --data-dir d put a 1; "$ETCH" --data-dir d snapshot save b.db
      """)
    #expect(output.status == 0, "\(output)")
  }

  @Test(
    "No data directory is created only to be read",
    arguments: [
      ("get --prefix a", false), ("--readonly -c 'get --prefix a'", true), ("--dry-run -c 'put a 1'", true),
      ("status", false), ("health", false),
    ])
  func onlyRead(command: String, succeeds: Bool) async throws {
    let output = try await folder.bash(#""$ETCH" --data-dir dta \#(command)"#)
    #expect((output.status == 0) == succeeds && output.errorText.contains("no data directory at dta"), "\(output)")
    #expect(!FileManager.default.fileExists(atPath: folder.file("dta")))
  }

  @Test("A deleted data directory is reported while its keys can still be saved", arguments: ["", "--nodes 3"])
  func deleted(flags: String) async throws {
    let output = try await folder.bash(
      #""$ETCH" \#(flags) --data-dir d --keep-going -f s.etch; "$ETCH" --from-snapshot r.db get --prefix ''"#,
      etchScript: "put a 1\n!mv d gone\nput b 2\nstatus\nsnapshot save r.db")
    #expect(output.text.contains("cluster is unhealthy") && output.text.contains("was deleted or moved"), "\(output)")
    #expect(output.text.hasSuffix("a\n1\n"), "\(output)")
  }

  @Test("A failed WAL is named by status, /readyz and the exit status")
  func failedLog() async throws {
    try folder.write(
      #"exec 3<>/dev/tcp/127.0.0.1/${ETCH_ENDPOINTS##*:}; printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3; cat <&3"#,
      to: "readyz")
    let output = try await folder.bash(
      """
      head -c 1200000 /dev/zero > big; trap '' XFSZ; ulimit -f 1024
      "$ETCH" --data-dir d --listen http://127.0.0.1:0 -f s.etch -c '!bash readyz'; echo "exit $?"
      "$ETCH" --data-dir e --listen http://127.0.0.1:0 -f s.etch -c 'status -w json'
      """, etchScript: "!sh client put a < big || true")
    for text in [" 503 ", "failed: the node cannot write to its WAL", "exit 6\n", #""storage-failed""#] {
      #expect(output.text.contains(text), "\(output)")
    }
    #expect(!output.text.contains("no-leader") && output.errorText.contains("may still take effect"), "\(output)")
  }

  @Test("A second session on a data directory is told the address of the first", arguments: ["", "--nodes 1"])
  func inUse(flags: String) async throws {
    let script = #"!printenv ETCH_ENDPOINTS; "$ETCH" --data-dir d get a"#
    let listening = try await folder.bash(#""$ETCH" \#(flags) --data-dir d --listen 0 -f s.etch"#, etchScript: script)
    #expect(listening.errorText.contains("etch --endpoints \(listening.text)"), "\(listening)")
    let closed = try await folder.bash(#""$ETCH" --data-dir d -f s.etch"#, etchScript: script)
    #expect(closed.errorText.contains("etch --from-snapshot d") && !closed.errorText.contains("http:"), "\(closed)")
  }
}
