import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let leaseGrant = Command(
    "lease grant", group: .leases, summary: "Creates a lease with a time to live",
    parameters: [Parameter("ttl", .text)],
    details: "Specify the TTL in seconds, or as a duration such as 1m30s. Prints the lease ID in hexadecimal.",
    examples: ["lease grant 60"], effects: [.administers, .changesLeases],
    output: .plain, arityMessage: "lease grant command needs TTL argument", options: LeaseGrantOptions.self
  ) { options, invocation in
    do {
      try await invocation.show(.leaseGrant(try await invocation.etcd.leaseGrant(.with { $0.ttl = options.seconds })))
    } catch let error as EtcdError {
      throw ShellError(error).rewording { "failed to grant lease (\($0))" }
    }
  }

  package static let leaseRevoke = Command(
    "lease revoke", group: .leases, summary: "Revokes a lease and deletes its keys",
    parameters: [Parameter("lease_id", .lease)],
    flags: Plan.deletionFlags,
    details: "All keys that are attached to the lease are deleted. This cannot be reversed with `undo`.",
    examples: ["lease revoke 37e5a20db1ebf907"],
    effects: [.administers, .changesLeases],
    output: .leaseRevoke, arityMessage: "lease revoke command needs 1 argument"
  ) { invocation in
    let id = invocation.lease(at: 0)
    do {
      let isConfirmed = try await Plan(invocation: invocation).confirmUnguarded(.revoking(id, on: invocation.etcd)) {
        summary in
        "this cannot be undone; revoke the lease" + (summary.stepCount == 0 ? "?" : " and \(summary.text)?")
      }
      guard isConfirmed else { return }
      invocation.session.script.willRevoke(id)  // Keeps a keep-alive job from reporting the lease as lost.
      try await invocation.show(.leaseRevoke(id: id, try await invocation.etcd.leaseRevoke(.with { $0.id = id })))
    } catch let error as EtcdError {
      throw ShellError(error).rewording { "failed to revoke lease (\($0))" }
    }
  }

  private static let withKeys = Flag.bool("keys", "also list the keys that are attached to the lease")

  package static let leaseTimeToLive = Command(
    "lease timetolive", group: .leases, summary: "Shows the remaining TTL of a lease",
    parameters: [Parameter("lease_id", .lease)],
    flags: [withKeys],
    examples: ["lease timetolive 37e5a20db1ebf907 --keys"],
    output: .plain, arityMessage: "lease timetolive command needs lease ID as argument"
  ) { invocation in
    let keys = invocation[withKeys]
    let response = try await invocation.withBadConnectionStatus {
      try await invocation.etcd.leaseTimeToLive(
        .with {
          $0.id = invocation.lease(at: 0)
          $0.keys = keys
        })
    }
    try await invocation.show(.leaseTimeToLive(response, keys: keys))
  }

  private static let isLong = Flag.bool(
    "long", short: "l", "also show each lease's granted TTL, remaining TTL and attached keys")

  package static let leaseList = Command(
    "lease list", group: .leases, summary: "Lists the leases",
    flags: [isLong],
    examples: ["lease list", "lease list -l"], listsItems: { _ in true }
  ) { invocation in
    if invocation[isLong] { return try await invocation.listLeaseDetails() }
    let response = try await invocation.withBadConnectionStatus {
      try await invocation.etcd.leaseLeases(LeaseLeasesRequest())
    }
    invocation.willList(names: response.leases.map { leaseText($0.id) })
    try await invocation.show(.leaseLeases(response))
  }

  private static let once = Flag.bool("once", "renew the lease once and exit")

  package static let leaseKeepAlive = Command(
    "lease keep-alive", group: .leases, summary: "Keeps a lease alive by renewing it periodically",
    parameters: [Parameter("lease_id", .lease)],
    flags: [once],
    details: """
      Renews the lease at intervals of one third of its TTL, until you press Ctrl-C or the lease expires. If the
      connection fails, etch keeps retrying for as long as the lease is valid. End the command with & to run it in the
      background. A script then stops if it loses the lease, unless it has revoked the lease itself.
      """,
    examples: ["lease keep-alive --once 37e5a20db1ebf907"], effects: [.administers, .keepsRunning],
    except: { .keepsRunning.when($0.flags[once]) }, output: .plain, runsInBackground: true,
    arityMessage: "lease keep-alive command needs lease ID as argument"
  ) { invocation in
    let id = invocation.lease(at: 0)
    let outage = invocation.outage("cannot renew the lease", endingWith: "renewing the lease again")
    // A background job also begins with a single renewal, so that a missing lease fails the command itself.
    if invocation[once] || invocation.isBackground {
      let response = try await invocation.withBadConnectionStatus {
        try await invocation.etcd.leaseKeepAlive(.with { $0.id = id })
      }
      if response.ttl <= 0 {
        let error = EtcdError.leaseNotFound
        throw ShellError(
          error.message, cause: error.cause, remedy: error.remedy, status: ExitStatus.badConnection,
          at: invocation.words[0])
      }
      try await invocation.show(.leaseKeepAlive(response))
      if invocation.isBackground, !invocation[once] {
        invocation.session.jobs.start("keeping the lease \(leaseText(id)) alive") { _ in
          try await invocation.etcd.keepAlive(id, grantedFor: response.ttl, outage: outage) { _ in }
          try invocation.session.reportLoss(ofLease: id)
        }
      }
      return
    }
    try await invocation.withBadConnectionStatus {
      // Handle signals to close the stream cleanly. etcd counts a dropped stream as a failed request.
      try await invocation.cancellingOnSignal {
        try await invocation.etcd.keepAlive(id, outage: outage) { response in
          try await invocation.show(.leaseKeepAlive(response))
          invocation.console.flush()
        }
      }
    }
    if invocation.format == .simple { invocation.report("lease \(leaseText(id)) expired or revoked.") }
  }
}

private struct LeaseGrantOptions: CommandOptions {
  let seconds: Int64

  init(_ arguments: some Arguments) throws {
    let word = arguments.words[0]
    // Accept a duration such as 1m30s only where etch extends etcdctl, which takes only whole seconds.
    let secondsFromDuration = arguments.conventions.extendsArguments ? Numbers.duration(word.text)?.wholeSeconds : nil
    guard let ttl = Int64(word.text) ?? secondsFromDuration else {
      throw ShellError.badArguments(
        "\(word.shown) is not a valid TTL; use seconds (60) or a duration (1m30s)", at: word
      ).copyingEtcdctl("bad TTL (strconv.ParseInt: parsing \"\(word.shown)\": invalid syntax)")
    }
    if ttl < 0 { throw ShellError.badArguments("bad TTL (\(ttl)): the TTL must not be negative", at: word) }
    seconds = ttl
  }
}

extension Invocation {
  /// Gives etcd errors the exit status 2, as some of etcdctl's lease commands do for any error.
  fileprivate func withBadConnectionStatus<Response>(_ call: () async throws -> Response) async throws -> Response {
    do {
      return try await call()
    } catch let error as EtcdError where error.code != .cancelled {
      var error = ShellError(error)
      error.status = ExitStatus.badConnection
      throw error
    }
  }
}
