import EtcdAPI
import Foundation
import TestSupport
import Testing

@Suite("kine", .timeLimit(.minutes(5)))
struct KineTests {
  private static let types = ["configmaps", "events", "pods", "secrets", "services"]
  /// Enough, with large values, that a scan of etcd would narrow its ranges.
  private static let keys = types.flatMap { type in (1000..<1500).map { "/registry/\(type)/ns-\($0 / 100)/n\($0)" } }

  private let machine = StagedMachine()

  private static func filled(_ release: KineImitation.Release, valueSize: Int = 1) -> KineImitation {
    let kine = KineImitation(release)
    let value = String(repeating: "v", count: valueSize)
    for key in keys { kine.write(key, value, lease: key.contains("events") ? 3660 : 0) }
    return kine
  }

  private func run(_ line: String, on kine: KineImitation) async throws -> Program.Output {
    // With the old release, some commands wait until a request times out.
    try await machine.etch(
      ["--endpoints", kine.url, "-c", line], variables: kine.release == .old ? .defaultTimeouts : [:])
  }

  private func lines(of line: String, on kine: KineImitation) async throws -> [String] {
    let output = try await run(line, on: kine)
    #expect(output.status == 0, "\(line): \(output.errorText)")
    return output.text.split(separator: "\n").map(String.init)
  }

  @Test("etch says that the server is kine, instead of reporting a cluster without a leader")
  func isRecognised() async throws {
    let kine = KineImitation(.common)
    try await kine.serving {
      let connection = ["--endpoints", kine.url]
      let snapshot = ["snapshot", "save", machine.root.file("backup.db")]
      for command in [["del", "a"], ["alarm", "list"], snapshot, ["defrag", "--rolling"], ["status"]] {
        let output = try await machine.etch(connection + command)
        let text = output.text + output.errorText
        #expect(output.status != 0 && text.contains("is kine") && !text.contains("unhealthy"), "\(command): \(output)")
      }
      #expect(try await machine.etch(connection + ["endpoint", "health"]).errorText.contains("is kine"))
      try machine.prompt(connection).wait(for: "this server is kine")
    }
  }

  @Test(
    "An export has every key and value, and the time to live of each lease",
    arguments: TestTier.sample(KineImitation.Release.allCases.reversed(), every: 3))
  func export(release: KineImitation.Release) async throws {
    let kine = Self.filled(release, valueSize: 4096)
    try await kine.serving {
      for prefix in ["/registry/", "''"] {
        _ = try await lines(of: "export \(prefix) \(machine.root.file("all.ndjson"))", on: kine)
        let records = try machine.root.read("all.ndjson").utf8.split(separator: UInt8(ascii: "\n"))
        #expect(records.count { $0.count > 4096 } == Self.keys.count)
        #expect(records.count { String($0.prefix(80))?.contains("\"ttl\":3660") == true } == 1)
      }
    }
  }

  @Test(
    "Reads and listings have every key", arguments: TestTier.sample(KineImitation.Release.allCases.reversed(), every: 3)
  )
  func reads(release: KineImitation.Release) async throws {
    let kine = Self.filled(release)
    let (low, high) = (Self.keys[450], Self.keys[1250])
    let expected = [
      "get '' --prefix --keys-only": Self.keys,
      "get /registry/se --prefix --keys-only": Self.keys.filter { $0.hasPrefix("/registry/se") },
      "get \(low) \(high) --keys-only": Array(Self.keys[450..<1250]),
      "get \(low) \(high) --keys-only --limit 2 --consistency s": Array(Self.keys[450..<452]),
      "get \(high) --from-key --keys-only": Array(Self.keys[1250...]),
      "get /registry/z --prefix": [],
      "get \(low)": [low, "v"],
      "ls": ["/registry/"],
      "ls /registry": Self.types.map { "/registry/\($0)/" },
      "ls -r /registry": Self.keys,
      "du /registry --count-only": Self.types.map { "500\t/registry/\($0)/" } + ["2500\t/registry/"],
      "find n1234": Self.keys.filter { $0.hasSuffix("/n1234") },
      "grep -l v": Self.keys,
    ]
    try await kine.serving {
      for (line, keys) in expected {
        let found = try await lines(of: line, on: kine)
        let isSame = found == keys
        #expect(isSame, "\(line): \(found.count) of \(keys.count) lines, beginning with \(found.prefix(3))")
      }
      #expect(try await lines(of: "tree /registry", on: kine).count { $0.contains("n1") } == Self.keys.count)
      #expect(try await lines(of: "du /registry", on: kine).last?.hasSuffix("\t2500\t/registry/") == true)
      let prompt = try machine.prompt(["--endpoints", kine.url])
      try prompt.wait(for: "this server is kine")
      prompt.type("ls /registry/po")
      try prompt.pressTab(until: "/registry/pods/")
    }
  }

  @Test(
    "A watch reports the new changes in its range, and log the old ones",
    arguments: TestTier.sample(KineImitation.Release.allCases.reversed(), every: 3))
  func watches(release: KineImitation.Release) async throws {
    let kine = KineImitation(release)
    kine.write("/registry/pods/web", "first")
    try await kine.serving {
      try await withChildTasks { children in
        let changes = children.start { try await lines(of: "await --prefix /registry/pods/w", on: kine) }
        try await eventually { kine.watchCount == 1 }
        kine.write("/registry/pods/db", "other")
        kine.write("/registry/pods/web", "second")
        let reported = try await changes.value()
        #expect(reported == ["PUT", "/registry/pods/web", "second"])
        for line in ["log --prefix /registry/pods/w", "watch --prefix /registry/pods/w --rev 1 &"] {
          let history = try await lines(of: line, on: kine).joined()
          #expect(history.contains("first") && history.contains("second") && !history.contains("other"), "\(line)")
        }
      }
    }
  }

  @Test(
    "What kine would get wrong without an error is refused",
    arguments: TestTier.sample(KineImitation.Release.allCases.reversed(), every: 3))
  func refusals(release: KineImitation.Release) async throws {
    let kine = KineImitation(release)
    for key in ["/a", "/b", "top"] { kine.write(key, "old") }
    var refused = [
      "put /a new": "kine", "get to --prefix": "outside a directory", "watch to --prefix": "outside a directory",
      "get / --prefix --sort-by MODIFY": "is kine",
      "txn\nmod(\"/a\") = \"2\"\n\nput /b new\n\nget /a\n\n": "several keys",
    ]
    if release == .recent { refused["export ''"] = "outside a directory" }
    try await kine.serving {
      for (line, reason) in refused {
        let output = try await run(line, on: kine)
        #expect(output.status != 0 && output.errorText.contains(reason), "\(line): \(output)")
      }
      if release != .old { #expect(try await lines(of: "put /c new", on: kine) == ["OK"]) }
    }
  }
}
