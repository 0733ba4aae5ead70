import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

/// The commands that make many requests, against real etcd. Each way to reach it must give the same results, which the test
/// computes from its own keys.
@Suite("A tour of the compound commands", .timeLimit(.minutes(10)))
struct CompoundTourTests {
  enum Way: CaseIterable {
    case direct, slowLink, nginx, lowLimits, restricted, noSpace

    var arguments: [String] {
      switch self {
      case .lowLimits: ["--max-txn-ops", "16", "--max-request-bytes", "32768"]
      case .noSpace: ["--quota-backend-bytes", "\(24 << 20)"]
      default: []
      }
    }
  }

  /// Small keys in many directories come before large ones, and the large ones together exceed nginx's limit.
  private let keys: [(key: String, value: String)] =
    (0..<600).map { ("/app/t/a/\(100 + $0 / 4)/\($0 % 4)", "small \($0)") }
    + (100..<230).map { ("/app/t/large/\($0)", String(repeating: "\($0)", count: 3400)) }
  /// More revisions than etcd sends at once, of which the first thousand are small.
  private let history = (0..<1040).map { "\($0)" + String(repeating: "h", count: $0 < 1000 ? 0 : 20_000) }

  /// The newest release ends a history by a progress answer, older ones by the size of a response.
  static let runs: [(Way, RealEtcd.Release)] =
    RealEtcd.since35.flatMap { release in Way.allCases.map { ($0, release) } } + [
      (.direct, .v34), (.slowLink, RealEtcd.newest), (.restricted, RealEtcd.newest),
    ]

  @Test("They give the same results on every way", arguments: runs)
  func tour(way: Way, release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release, .init(arguments: way.arguments))
    let revision = try await fill(etcd, way)
    let link =
      way == .slowLink
      ? try await SlowLink(to: etcd.clientPort, megabitsPerSecond: 10, roundTrip: .milliseconds(100)) : nil
    let proxy = way == .nginx ? try await ReverseProxy.start(.nginx, before: etcd.clientPort) : nil
    let flags =
      ["--endpoints", link?.clientURL ?? proxy?.clientURL ?? etcd.clientURL]
      + (way == .restricted ? ["--user", "joe:secret"] : [])
    func expect(_ script: String, _ lines: [String], sourceLocation: SourceLocation = #_sourceLocation) async throws {
      let output = try await etch(flags + ["-c", script])
      let printed = output.text.split(separator: "\n").map(String.init)
      let difference = zip(printed + ["(the end)"], lines + ["(the end)"]).first(where: !=)
      #expect(
        output.status == 0 && difference == nil && !output.errorText.contains("warning"),
        "\(script): \(output.errorText) \(difference.map { "\($0.prefix(80)), not \($1.prefix(80))" } ?? "")",
        sourceLocation: sourceLocation)
    }
    let (names, folder) = (keys.map(\.key), TemporaryFolder())
    let directories = (100..<250).map { "/app/t/a/\($0)/" }
    let log = history.enumerated().flatMap { ["/app/h@\($0 + 2) PUT", $1] }
    let file = folder.file("keys")

    try await expect("ls /app/t/a", directories)
    try await expect("du -c /app/t/a", directories.map { "4\t\($0)" } + ["600\t/app/t/a/"])
    try await expect("find /app/t 3", names.filter { $0.hasSuffix("/3") })
    try await expect("grep 'small 59' /app/t", keys.filter { $1.hasPrefix("small 59") }.map { "\($0):\($1)" })
    try await expect("get --prefix /app/t/", keys.flatMap { [$0, $1] })
    try await expect("diff --prefix /app/t/a/ 2 --keys-only", names.prefix(600).map { "+ \($0)" })
    try await expect("log /app/h", log)
    try await expect("log --prefix /app/h --limit 2", log.suffix(4))
    try await expect("export /app/t/ \(file)", ["730 keys exported at revision \(revision)"])
    if way == .noSpace { return }

    // Each undo would refuse if a command before it had left another state than it said.
    let script = """
      mv --prefix /app/t/ /app/moved/
      cp --prefix /app/moved/a/ /app/t/a/
      txn if version(/app/h) > 0 then del --prefix /app/moved/a/1 ; put /app/h last
      del --prefix /app/moved/
      undo
      revert /app/h
      import \(file)
      revert --prefix /app/@\(revision)
      diff --prefix /app/ \(revision) --keys-only
      """
    let restored = (names.dropFirst(400).prefix(5).map { "+ " + $0.replacing("/t/", with: "/moved/") })
    try await expect(
      script,
      ["730 keys moved", "600 keys copied", "SUCCESS", "400", "OK", "330"] + restored + [
        "+ … and 325 more", "undid `del`: 330 keys", "1 key reverted to revision 1041",
        "730 keys: 130 new, 0 changed, 600 unchanged", "330 keys reverted to revision \(revision)",
      ])
  }

  /// - Returns: the newest revision.
  private func fill(_ server: RealEtcd, _ way: Way) async throws -> Int64 {
    let etcd = try RemoteEtcd(.init(endpoints: [server.clientURL]))
    for value in history { _ = try await etcd.put(PutRequest("/app/h", value)) }
    for start in stride(from: 0, to: keys.count, by: 3) {
      _ = try await etcd.txn(TxnRequest(keys[start...].prefix(3).map { .put($0, $1) }))
    }
    if way == .noSpace {
      let filler = PutRequest("/filler", String(repeating: "f", count: 1 << 20))
      while (try? await etcd.put(filler)) != nil {}
      try #require(try await etcd.alarm(AlarmRequest()).alarms.map(\.alarm) == [.nospace])
    }
    let revision = try await etcd.range(RangeRequest("/app/h")).header.revision
    if way == .restricted {
      let script = """
        user add root:secret
        role add root
        user grant-role root root
        user add joe:secret
        role add app
        role grant-permission app --prefix readwrite /app/
        user grant-role joe app
        auth enable
        """
      try #require(try await server.etch(input: script).status == 0)
    }
    await etcd.close()
    return revision
  }
}
