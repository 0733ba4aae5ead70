import EtcdAPI
import GoText

// Rules on what clients do to a cluster.
extension Rules {
  /// The codes that etcd's own alert counts, without those that a client's mistake also causes.
  private static let failureCodes: Set<String> = [
    "ResourceExhausted", "Internal", "Unavailable", "DataLoss", "DeadlineExceeded",
  ]

  static func requests(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    seen.reached.flatMap { probe -> [Finding] in
      guard let growth = study.growth(of: probe) else { return [] }
      let all = growth.sum(.requests) { $0["grpc_type"] == "unary" }
      let failures = failureCodes.sorted().map { code in
        (code: code, count: growth.sum(.requests) { $0["grpc_type"] == "unary" && $0["grpc_code"] == code })
      }
      let failed = failures.map(\.count).reduce(0, +)
      let proposals = (growth[.failedProposals] ?? 0) / study.seconds
      let slow = growth[.slowApplies] ?? 0
      let during = "in \(span(study.seconds))"
      var findings: [Finding] = []
      if failed >= 10, failed > all * Limits.failedRequestShare {
        let code = failures.max { $0.count < $1.count }!.code
        findings.append(
          Finding(
            .failingRequests, .warning, of: probe.name,
            "\(Int64(figure: failed)) of \(Int64(figure: all)) requests to \(probe.name) failed \(during), most with \(code)",
            .init(failed / all * 100, limit: Limits.failedRequestShare * 100, "percent"), remedy: "its log names them"))
      } else if proposals > Limits.failedProposalsPerSecond {
        findings.append(
          Finding(
            .failingRequests, .warning, of: probe.name,
            "\(Int64(figure: proposals)) writes a second at \(probe.name) don't get into the log",
            .init(proposals, limit: Limits.failedProposalsPerSecond, "proposals per second"), remedy: "see its log"))
      }
      // A member also applies the writes that others have received.
      let work = max(all, Double((probe.revision ?? 0) - (study.start(of: probe)?.revision ?? 0)), slow)
      if slow >= 10, slow > work * Limits.slowRequestShare {
        findings.append(
          Finding(
            .slowRequests, .warning, of: probe.name,
            "\(probe.name) took more than 100 ms for \(Int64(figure: slow)) of \(Int64(figure: work)) requests \(during)",
            .init(slow / work * 100, limit: Limits.slowRequestShare * 100, "percent"),
            remedy: "its log names them (\"took too long\"): look for large ranges, and for a lack of CPU or memory"))
      }
      return findings
    }
  }

  static func largeReads(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    seen.reached.compactMap { probe in
      guard let growth = study.growth(of: probe), let bytes = growth[.bytesToClients], growth.seconds > 1,
        growth.sum(.messagesSent, where: { $0["grpc_method"] == "Snapshot" }) == 0
      else { return nil }
      // The study's own reads are among these.
      let own = Double(seen.waits(at: probe)?.read.count ?? 0)
      let messages =
        growth.sum(.messagesSent) { ["Range", "RangeStream", "Txn", "Watch"].contains($0["grpc_method"]) } - own
      let rate = bytes / growth.seconds
      guard rate > Limits.readRate, messages >= 3, bytes / messages > Limits.readSize else { return nil }
      return Finding(
        .largeReads, .warning, of: probe.name,
        "clients read \(sizeText(count(rate))) a second from \(probe.name), in answers of \(sizeText(count(bytes / messages)))",
        .init(rate, limit: Limits.readRate, "bytes per second"),
        remedy:
          "unless this is an export, find the client that lists so much, and let it watch or read pages: the member "
          + "holds each answer in its memory")
    }
  }

  static func logins(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    seen.reached.compactMap { probe in
      guard let growth = study.growth(of: probe), let logins = growth.requests["Authenticate"], logins >= 10,
        logins > Limits.loginsPerSecond * growth.seconds
      else { return nil }
      let rate = logins / max(growth.seconds, 0.001)
      return Finding(
        .frequentLogins, .warning, of: probe.name,
        "clients log in \(count(rate)) times a second at \(probe.name), and each login takes much CPU",
        .init(rate, limit: Limits.loginsPerSecond, "logins per second"),
        remedy:
          "find the client that connects anew for each request, and let it keep its connection or use a certificate")
    }
  }

  /// A watcher that has only just begun in the past is slow too, but not for long.
  static func slowWatchers(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    seen.reached.compactMap { probe in
      let slow = min(probe.metrics?[.slowWatchers] ?? 0, study.start(of: probe)?.metrics?[.slowWatchers] ?? 0)
      guard slow >= Limits.slowWatchers else { return nil }
      return Finding(
        .slowWatchers, .warning, of: probe.name,
        "\(count(slow)) watchers at \(probe.name) don't keep up with the changes",
        .init(slow, limit: Limits.slowWatchers, "watchers"),
        remedy:
          "look among its clients for one that is stopped or doesn't read its events; it has old data, and its events "
          + "take the member's memory")
    }
  }

  static func hotKey(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    guard let churn = study.churn, churn.allChanges >= 20, churn.changes * 2 > churn.allChanges else { return [] }
    return [
      Finding(
        .hotKey, .note, "\(churn.changes) of the last \(churn.allChanges) changes were to \(text(ofKey: churn.key))",
        .init(Double(churn.changes) / Double(churn.allChanges) * 100, limit: 50, "percent"),
        remedy: "see whether its writer needs to write so often: each value is kept until a compaction",
        run: ["hotkeys"])
    ]
  }

  static func leases(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    guard let leases = study.leases, leases.count > Limits.leases, leases.withoutKeys * 4 > leases.sampled * 3
    else { return [] }
    return [
      Finding(
        .leaseLeak, .warning,
        "there are \(leases.count) leases, and \(leases.withoutKeys) of \(leases.sampled) in a sample have no keys",
        .init(Double(leases.count), limit: Double(Limits.leases), "leases"),
        remedy: "a client grants leases and doesn't revoke them; their time to live may tell which. They end by "
          + "themselves once it stops",
        run: ["lease list -l"])
    ]
  }

  static func watchers(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    seen.reached.compactMap { probe in
      guard let count = probe.metrics?[.watchers], count > Limits.watchers else { return nil }
      let most = seen.reached.filter { $0.id != probe.id }.compactMap { $0.metrics?[.watchers] }.max()
      let added = study.growth(of: probe)?[.watchers] ?? 0
      let isGrowing = added > 10 * study.seconds
      return Finding(
        .watcherLeak, isGrowing || most.map { count > 4 * $0 } == true ? .warning : .note, of: probe.name,
        "\(probe.name) has \(Int64(figure: count)) watchers"
          + (most.map { ", and the others at most \(Int64(figure: $0))" } ?? "")
          + (isGrowing ? "; \(Int64(figure: added)) came in \(span(study.seconds))" : ""),
        .init(count, limit: Limits.watchers, "watchers"),
        remedy: "look among its clients for one that doesn't cancel its watches; they end with its connection")
    }
  }
}
