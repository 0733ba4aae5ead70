import EtcdAPI
import Synchronization
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("A yes covers what was shown", .timeLimit(.minutes(5)))
struct PlanTests {
  @Test(
    "A key that another client writes during the question is neither deleted nor overwritten",
    arguments: [
      "del --prefix /s/", "del --range /s/ /s0", "del --from-key /s/", "rm -r /s", "mv -r /s /t", "mv -r /old /s",
      "cp -r /old /s", "txn if value(/old/1) = 1 then del --prefix /s/", "revert --prefix /s/ --rev 2", "undo",
      "lease revoke 7",
    ], ["/s/1", "/s/3"])
  func secondWriter(line: String, key: String) async throws {
    let prompt = try await AnsweredPrompt(keys: ["/old/1", "/old/2", "/old/3"])
    _ = try await prompt.etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 3600) })
    let lease = line.hasPrefix("revert") ? "" : "--lease 7"  // `revert` would skip keys with a lease.
    try await prompt.type("txn if value(/old/1) = 1 then put /s/1 1 \(lease) ; put /s/2 1 \(lease)")
    try #require(try await prompt.contents.count == 5)
    prompt.person.meanwhile.withLock {
      $0 = { [etcd = prompt.etcd] in
        _ = try await etcd.put(.with { ($0.key, $0.value, $0.lease) = (key.data, "theirs".data, 7) })
      }
    }
    let shown = try await prompt.type(line, answering: "y")
    #expect(try await prompt.contents.contains("\(key)=theirs"), "\(shown)")
    #expect(shown.contains("[y/N] "))
  }

  @Test("A transaction is not sent if its comparison has changed during the question")
  func otherBranch() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/flag", "/a/1", "/b/1"])
    prompt.person.meanwhile.withLock {
      $0 = { [etcd = prompt.etcd] in _ = try await etcd.deleteRange(.with { $0.key = "/flag".data }) }
    }
    let line = "txn if value(/flag) = 1 then del --prefix /a/ else del --prefix /b/"
    #expect(try await prompt.type(line, answering: "y").contains("/flag was changed in the meantime"))
    #expect(try await prompt.type(line, answering: "y") == "- /b/1\nFAILURE\n\n1\ndelete 1 key? [y/N] \n")
  }

  @Test("Strays stand out in the list, l lists every key, and another answer is asked again")
  func strays() async throws {
    let prompt = try await AnsweredPrompt(
      keys: (1...9).map { "/app/\($0)" } + ["/app-old/a", "/app2/y", "/apple/a", "/apple/b"])
    #expect(
      try await prompt.type("del --prefix /app") == """
        - /app-old/a
        - /app/ (9 keys)
        - /app2/y
        - /apple/ (2 keys)
        delete 13 keys? [y/N/l]\u{20}
        nothing was written

        """)
    let shown = try await prompt.type("del --prefix /app", answering: "?", "l", "y")
    #expect(shown.contains("answer y or n, or l") && shown.contains("- /app/9\n"))
    #expect(try await prompt.contents.isEmpty)
  }

  @Test("A key with its directory's name is listed, and find names directories")
  func directories() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/t/", "/app/svc/a/port", "/app/svc/b/port", "/web/svc/x"])
    #expect(try await prompt.type("ls /t") == "'/t/'\n")
    #expect(try await prompt.type("tree /t\ntree /t -L 2") == "/t/\n  .\n/t/\n  .\n")
    #expect(try await prompt.type("find svc") == "2 directories match: /app/svc/ /web/svc/\n")
    #expect(try await prompt.type("find /web") == "1 directory matches: /web/\n  run: ls -r /web/\n")
    #expect(try await prompt.type("du /web/svc/x").hasSuffix("11 B     1  /web/svc/x\n"))
    #expect(try await prompt.type("find svc/") == "/app/svc/\n/web/svc/\n")
    #expect(try await prompt.type("find '?/' /app") == "/app/svc/a/\n/app/svc/b/\n")
    #expect(try await prompt.type("du /app/svc/ -c --sort count").hasPrefix("KEYS  ENTRY\n   1  /app/svc/a/\n"))
    #expect(
      try await prompt.type("du --sort size").split(separator: "\n").map { $0.suffix(5) } == [
        "ENTRY", "/app/", "/web/", "  /t/", "total",
      ])
    #expect(
      try await prompt.type("hotkeys /app -L 1").hasPrefix("KEY        CHANGES  WRITTEN\n/app/svc/  2        2 B\n"))
  }

  @Test("cp and mv say what they overwrite, and don't take a directory for a key")
  func moves() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/done/a", "/in/a", "/in/b", "/x"])
    #expect(try await prompt.type("mv /in/b /done").hasSuffix("run: mv /in/b /done/\n"))
    for dots in [".", "..", "../x", "/in/../x"] {
      #expect(try await prompt.type("mv /in/b \(dots)").contains("would become part of a key's name"))
    }
    #expect(try await prompt.type("mv /in/b /done/") == "1 key moved to /done/b\n")
    #expect(try await prompt.type("mv /in/a /done/").hasPrefix("~ /done/a\n- /in/a\noverwrite 1 key, delete 1?"))
    #expect(
      try await prompt.type("cp /in/a /x")
        == "1 key copied to /x\n/x was overwritten; `undo` restores its previous value\n")
    #expect(try await prompt.type("mv /in /out").hasSuffix("mv -r /in /out\n"))
  }
}
