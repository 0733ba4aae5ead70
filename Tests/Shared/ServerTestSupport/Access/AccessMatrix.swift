import EtcdAPI
import Foundation
import TestSupport
import Testing

/// Makes every request of ``AccessCase`` as every kind of caller, at a leader, a follower and a learner.
///
/// Etch must serve exactly the callers that the case allows. Beside real etcd, it must also refuse the others with the
/// same code and message.
struct AccessMatrix {
  func check(besideEtcd: Bool) async throws {
    let programs: [String?] = besideEtcd ? [nil, RealEtcd.program("etcd", RealEtcd.newest)] : [nil]
    let clusters = try await concurrently(programs) { try await AccessCluster.start($0) }
    let (etch, etcd) = (clusters[0], clusters.dropFirst().first)
    for role in TestTier.sample([AccessCluster.Role.learner, .follower, .leader], every: 2) {
      let tables = try await concurrently([etch, etcd]) { try await rows(of: $0, at: role) }
      compare(tables[0], with: tables[1], at: "the \(role)")
    }
    let tables = try await concurrently([etch, etcd]) { try await gatewayRows(of: $0) }
    compare(tables[0], with: tables[1], at: "the gateway")
    try await comparePages(of: etch, with: etcd)
  }

  private func compare(_ ours: [Row], with theirs: [Row], at place: String) {
    for (index, row) in ours.enumerated() {
      let what = Comment("\(row.access) by a caller \(row.caller) at \(place): \(row.verdict)")
      // A learner serves only a few requests.
      if row.isServed || place != "the learner" { #expect(row.isServed == row.isAllowed, what) }
      guard index < theirs.count, theirs[index].verdict != row.verdict else { continue }
      let expected = theirs[index].verdict
      if !Difference.all.contains(where: { $0.explains(row, expected) }) {
        Issue.record("\(what)\netcd: \(expected)")
      }
    }
  }

  private static let pages = [
    "/health", "/livez", "/readyz", "/metrics", "/version", "/debug/pprof/", "/debug/requests", "/v2/keys",
    "/config/local/log",
  ]

  /// Compares the pages that need no user. etcd also has `/debug/vars`, with the variables of its Go runtime. Early releases
  /// of 3.5 have neither `/livez` nor `/readyz`.
  private func comparePages(of etch: AccessCluster, with etcd: AccessCluster?) async throws {
    guard let etcd else { return }
    for page in Self.pages where RealEtcd.newest != .v35 || !page.hasSuffix("z") {
      let status = try await HTTPClient.request("GET", page, to: etch.leader.ports.plain).status
      #expect(status == (try await HTTPClient.request("GET", page, to: etcd.leader.ports.plain).status), "\(page)")
    }
  }

  private struct Row {
    let access: AccessCase
    let caller: AccessCaller
    let verdict: String

    var isAllowed: Bool { access.allowed.contains(caller) }

    /// False if the server refused the caller, not the request.
    var isServed: Bool {
      // Requests of administrators name users who don't exist.
      if caller == .withOtherCertificate, verdict.contains("user name not found") { return false }
      return ![
        "permission denied", "user name is empty", "user not found", "invalid auth token",
        "revision of auth store is old", "authentication failed", "not supported for learner",
      ].contains(where: verdict.contains)
    }
  }

  private func rows(of cluster: AccessCluster?, at role: AccessCluster.Role) async throws -> [Row] {
    guard let cluster else { return [] }
    let revision = try await cluster.revision()
    var rows: [Row] = []
    for access in AccessCase.all {
      rows += try await Self.rows(of: access, by: AccessCaller.allCases) { caller in
        let token = AccessCluster.token(of: caller, revision: revision)
        return await cluster.member(role).peer(for: caller).verdict(on: access, token: token)
      }
    }
    return rows
  }

  private func gatewayRows(of cluster: AccessCluster?) async throws -> [Row] {
    guard let cluster else { return [] }
    let revision = try await cluster.revision()
    var rows: [Row] = []
    for access in AccessCase.all {
      for path in access.method.gatewayPaths {
        let callers: [AccessCaller] = [.anonymous, .withExpiredToken, .withRight, .root]
        rows += try await Self.rows(of: access, by: callers) { caller in
          try await cluster.leader.gatewayVerdict(on: access, at: path, by: caller, revision: revision)
        }
      }
    }
    return rows
  }

  /// Makes a request as several callers at once, and then as root, whom the server obeys.
  private static func rows(
    of access: AccessCase, by callers: [AccessCaller],
    _ ask: @escaping @Sendable (AccessCaller) async throws -> String
  ) async throws -> [Row] {
    var verdicts: [AccessCaller: String] = [:]
    try await withThrowingTaskGroup(of: (AccessCaller, String).self) { group in
      for caller in callers where caller != .root { group.addTask { (caller, try await ask(caller)) } }
      for try await (caller, verdict) in group { verdicts[caller] = verdict }
    }
    verdicts[.root] = try await ask(.root)
    return callers.map { Row(access: access, caller: $0, verdict: verdicts[$0]!) }
  }

  /// Places where etch answers differently than etcd on purpose.
  private struct Difference {
    let reason: String
    /// True if this difference explains why etch's verdict isn't etcd's.
    let explains: @Sendable (Row, _ etcd: String) -> Bool

    static let all = [
      Difference(reason: "etcd has this RPC since 3.7") { row, _ in row.access.method.path == RPCs.rangeStream.path },
      Difference(reason: "etcd serves this to all users since 3.5.32") { row, _ in
        row.access.method.path == RPCs.status.path && row.isServed
      },
      Difference(reason: "etcd serves this without permission before 3.5.33: GHSA-xg4h-6gfc-h4m8") { row, etcd in
        row.access.method.path == RPCs.watch.path && !row.isServed && etcd.hasSuffix("ok")
      },
      Difference(reason: "etcd ends this stream without saying why") { row, etcd in
        row.access.method.path == RPCs.observe.path && !row.isServed && !etcd.contains("etcdserver")
      },
      Difference(reason: "etcd's own client logs in again only after the answer that etch gives") { row, etcd in
        row.verdict.contains("etcdserver: invalid auth token") && etcd.contains("auth: invalid auth token")
      },
      Difference(reason: "etcd serves this to anyone before 3.5.28: GHSA-q8m4-xhhv-38mg, GHSA-rfx7-8w68-q57q") {
        row, _ in
        RealEtcd.newest == .v35 && !row.isServed
      },
      Difference(reason: "early releases of etcd 3.5 hide this path of the gateway behind another") { row, etcd in
        row.access.method.path == RPCs.hashKV.path && etcd.hasPrefix("404")
      },
      Difference(reason: "etcd's followers can't ask the leader for this before 3.5.28") { row, _ in
        RealEtcd.newest == .v35 && row.access.method.path == RPCs.memberPromote.path
      },
    ]
  }
}
