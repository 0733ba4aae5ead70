import Keyspace
import ShellCore
import EtcdAPI

/// Watches the nodes that a prompt uses: notes the time of each revision, prints what changes in a remote cluster above the
/// line being typed, and shows in the prompt if it accepts no writes.
///
/// Uses a separate connection, so that its requests neither delay commands nor appear in `--debug`.
struct ClusterMonitor: Sendable {
  let session: Session
  /// Prints a notice.
  let announce: @Sendable (String) -> Void
  /// Called when the text of the prompt has changed.
  var promptChanged: @Sendable () -> Void = {}
  /// The time between two polls.
  var pause = Duration.seconds(1)
  /// Opens a new connection after this many polls, to test whether that still works. Only done with TLS, where a
  /// certificate may have expired.
  var looksPerConnection = 60

  /// Runs until its task is cancelled.
  func run() async {
    while !Task.isCancelled {
      let connection = session.connection
      if session.node.isEmbedded { await noteRevision() } else { await look(after: connection) }
      try? await Task.sleep(for: pause)
    }
  }

  /// Notes the revision of embedded nodes.
  func noteRevision() async {
    // A node of an embedded cluster may be paused.
    noteRevision(in: await CommandTimeout.$current.withValue(pause) { await answers(of: session.etcd) })
  }

  private func noteRevision(in answers: [ClusterNotices.Answer]) {
    let revisions = answers.compactMap { try? $0.status.get().header.revision }
    if let newest = revisions.max() { session.noteRevision(newest) }
  }

  /// Polls the nodes until the session connects to others.
  private func look(after connection: Connection) async {
    guard let etcd = open(connection) else { return }
    var notices = ClusterNotices()
    var names: [UInt64: String] = [:]
    var looks = 0
    if let user = connection.user { await reportAccess(of: user, on: etcd) }
    while !Task.isCancelled, session.connection == connection {
      var look = ClusterNotices.Look(time: .now, answers: await answers(of: etcd))
      let leaders = Set(look.answers.compactMap { try? $0.status.get().leader })
      if !leaders.isSubset(of: names.keys), let members = try? await etcd.memberList(MemberListRequest()).members {
        for member in members { names[member.id] = member.name.isEmpty ? nil : member.name }
      }
      look.names = names
      if session.connection != connection { break }
      report(notices.sentences(after: look))
      noteRevision(in: look.answers)
      // Recent releases give their status to root only, but every user may send an empty transaction.
      if look.isDenied, let header = try? await etcd.txn(TxnRequest()).header, session.connection == connection {
        session.noteRevision(header.revision)
      }
      show(await outage(of: etcd, after: look, notices))
      looks += 1
      if looks % looksPerConnection == 0, connection.usesTLS,
        look.answers.contains(where: { (try? $0.status.get()) != nil })
      {
        report(notices.sentences(afterNewConnection: await failureOfNewConnection(connection)))
      }
      try? await Task.sleep(for: pause)
    }
    await etcd.close()
  }

  private func reportAccess(of user: String, on etcd: any Etcd) async {
    guard let ranges = try? await etcd.readableRanges(of: user), ranges != [.all],
      (try? await etcd.authStatus(AuthStatusRequest()).enabled) != false
    else { return }
    report([ranges.accessText(of: user)])
  }

  private func open(_ connection: Connection) -> (any Etcd)? {
    var connection = connection
    connection.isDebugging = false
    connection.commandTimeout = .seconds(2)
    return try? session.open(connection).etcd
  }

  private func answers(of etcd: any Etcd) async -> [ClusterNotices.Answer] {
    await askAll(etcd.endpoints) { endpoint in
      var answer = ClusterNotices.Answer(endpoint: endpoint, status: .failure(.stopped))
      do throws(EtcdError) {
        answer.status = .success(try await etcd.status(StatusRequest(), at: endpoint))
      } catch {
        answer.status = .failure(error)
      }
      return answer
    }
  }

  private func outage(of etcd: any Etcd, after look: ClusterNotices.Look, _ notices: ClusterNotices) async -> String? {
    if look.isSilent { return "no answer" }
    guard notices.isLeaderless else { return nil }
    // The endpoints in use may be only a part of the cluster.
    guard let voters = await ClusterReport.gather(from: etcd).voters else { return "no leader" }
    return "no \(voters.up < voters.quorum ? "quorum" : "leader") \(voters.up)/\(voters.count)"
  }

  private func show(_ outage: String?) {
    guard !Task.isCancelled, session.outage != outage else { return }
    session.outage = outage
    promptChanged()
  }

  private func failureOfNewConnection(_ connection: Connection) async -> EtcdError? {
    guard let etcd = open(connection) else { return nil }
    var failure: EtcdError?
    do throws(EtcdError) {
      _ = try await etcd.memberList(MemberListRequest())
    } catch {
      // Any other error arrived over a working connection.
      if error.code == .unavailable { failure = error }
    }
    await etcd.close()
    return failure
  }

  private func report(_ sentences: [String]) {
    // The session may have switched to other nodes meanwhile.
    guard !Task.isCancelled else { return }
    for sentence in sentences { announce("* \(sentence)") }
  }
}

extension Connection {
  fileprivate var usesTLS: Bool {
    caFile != nil || certificateFile != nil || serverName != nil || !allowsPlaintext
      || endpoints.contains { $0.hasPrefix("https:") || $0.hasPrefix("unixs:") }
  }
}
