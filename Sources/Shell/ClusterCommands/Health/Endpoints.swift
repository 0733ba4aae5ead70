import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let endpointHealth = Command(
    "endpoint health", group: .health, summary: "Checks whether each endpoint can serve a read", no: .unhealthy,
    flags: [EndpointFlags.cluster],
    details: """
      An endpoint is healthy if it responds to a linearizable read and no alarm is active. All endpoints are checked
      in parallel. The exit status is 1 if any endpoint is unhealthy.
      """,
    examples: ["endpoint health"], effects: .judgesHealth, output: .endpoints
  ) { invocation in
    let etcd = invocation.etcd
    var results = await askAll(try await invocation.endpoints()) { await etcd.health(of: $0) }
    for index in results.indices { results[index] = try await invocation.recheckingWithOwnLogin(results[index]) }
    if invocation.format == .simple, !invocation.personReadsResults {  // A person's table has the errors.
      for health in results {
        guard let error = health.error else { continue }
        invocation.console.writeErrorLine("\(health.endpoint) is unhealthy: failed to commit proposal: \(error)")
      }
    }
    try await invocation.show(.endpointHealth(results))
    if results.allSatisfy(\.isHealthy) { return }
    // Kine, which emulates etcd on an SQL database, always fails the alarm check. Name it as the cause.
    let lacksOnlyAlarmList = results.allSatisfy { $0.error == missingAlarmList }
    if lacksOnlyAlarmList, let list = try? await etcd.memberList(MemberListRequest()), Kine.isListed(in: list.members) {
      throw ShellError("unhealthy cluster", cause: "reads work, but there is no alarm list: \(Kine.description)")
    }
    throw ShellError("unhealthy cluster")
  }

  package static let endpointStatus = Command(
    "endpoint status", group: .health, summary: "Shows the version, size and Raft state of each endpoint",
    flags: [EndpointFlags.cluster],
    details: """
      Prints one line per endpoint with its address, member ID, version, database size, whether it is the leader,
      whether it is a learner, Raft term, Raft index, applied index and errors.

      An embedded node keeps its data in memory, and periodically saves it to a database file (a checkpoint). As its
      database size, the node reports either the file's size or the total size of its keys and values, whichever is
      larger.

      If a node fails to save its database file, the failure is listed under errors. No data is lost, because the WAL
      keeps all writes until the file is saved successfully.
      """,
    examples: ["endpoint status"], output: .endpoints
  ) { invocation in
    let etcd = invocation.etcd
    let (statuses, failure) = try await askEndpoints(for: "status", invocation) { endpoint async throws(EtcdError) in
      EndpointStatus(endpoint: endpoint, status: try await etcd.status(StatusRequest(), at: endpoint))
    }
    try await invocation.show(.endpointStatus(statuses))
    if let failure { throw failure }
  }

  private static let revision = Flag.revision(
    "rev", "hash the history up to this revision instead of the latest revision")

  package static let endpointHashKV = Command(
    "endpoint hashkv", group: .health, summary: "Hashes the keys and their history at each endpoint",
    flags: [EndpointFlags.cluster, revision],
    details: """
      Use this command to check that the members have the same data: their hashes should match at the same revision.
      On a cluster that is receiving writes, pass --rev so that every member hashes the same revisions.
      """,
    examples: ["endpoint hashkv"],
    output: .endpoints
  ) { invocation in
    let etcd = invocation.etcd
    let revision = invocation[revision]
    var (hashes, failure) = try await askEndpoints(for: "hash", invocation) { endpoint async throws(EtcdError) in
      EndpointHashKV(endpoint: endpoint, hash: try await etcd.hashKV(.with { $0.revision = revision }, at: endpoint))
    }
    // etcd added `hashRevision` in 3.6, but an etch server sends it even though it reports version 3.5. Hide the field
    // if every server that sent it reports 3.5, because scripts expect the columns of that version.
    let releases = await askAll(hashes.filter { $0.hash.hashRevision != 0 }.map(\.endpoint)) { endpoint in
      try? await MinorVersion(etcd.status(StatusRequest(), at: endpoint).version)
    }
    if releases.allSatisfy({ $0 == .etcd35 }) { for index in hashes.indices { hashes[index].hash.hashRevision = 0 } }
    try await invocation.show(.endpointHashKV(hashes))
    // Warn if the hashes cover different revisions, so that nobody replaces a healthy member over a differing hash.
    let firstRevisions = Set(hashes.map(\.hash.compactRevision))
    let lastRevisions = revision == 0 ? Set(hashes.map(\.hash.header.revision)) : [revision]
    if firstRevisions.count > 1 || lastRevisions.count > 1, invocation.session.conventions.warnsOfIncomparableHashes {
      let advice = revision == 0 ? "specify a revision with --rev" : "omit --rev, or specify a later revision"
      try invocation.warn("these hashes cover different revisions, so they can't be compared; \(advice)")
    }
    if let failure { throw failure }
  }
}

private let missingAlarmList = "Unable to fetch the alarm list"

enum EndpointFlags {
  static let cluster = Flag.bool("cluster", "use the endpoints of all members in the cluster's member list")
}

/// Calls `ask` for all endpoints concurrently, and prints each failure to standard error. Returns the answers in the
/// order of the endpoints, and the last failure.
private func askEndpoints<Answer: Sendable>(
  for subject: String, _ invocation: Invocation, _ ask: @escaping @Sendable (String) async throws(EtcdError) -> Answer
) async throws -> (answers: [Answer], failure: ShellError?) {
  let endpoints = try await invocation.endpoints()
  let results = await askAll(endpoints) { endpoint in
    await outcome { () async throws(EtcdError) in try await ask(endpoint) }
  }
  var failure: ShellError?
  for case (let endpoint, .failure(let error)) in zip(endpoints, results) {
    invocation.console.writeErrorLine("Failed to get the \(subject) of endpoint \(endpoint) (\(error.message))")
    failure = ShellError(error)
  }
  return (results.compactMap { try? $0.get() }, failure)
}

extension Etcd {
  /// The addresses at which a member can be reached. An embedded member may have no client URLs. Its address is then
  /// its name or, in a single-member cluster, the client's endpoint.
  func addresses(of member: Member, among members: [Member]) -> [String] {
    if !member.clientUrls.isEmpty { return member.clientUrls }
    return members.count == 1 ? endpoints : endpoints.filter { $0 == member.name }
  }

  /// Reads a key through one endpoint, as etcdctl does, and checks for alarms.
  fileprivate func health(of endpoint: String) async -> EndpointHealth {
    let start = ContinuousClock.now
    do throws(EtcdError) {
      _ = try await range(.with { $0.key = Data("health".utf8) }, at: endpoint)
    } catch {
      // A member that denies permission is still responding.
      guard error.code == .permissionDenied else {
        // Append the cause only to a client-side message such as "cannot reach etcd". A server's message is complete.
        var text = error.message
        if let cause = error.cause, !text.hasPrefix("etcdserver:") { text += ": \(cause)" }
        return EndpointHealth(endpoint: endpoint, took: .now - start, error: text)
      }
    }
    let took = ContinuousClock.now - start
    do throws(EtcdError) {
      let alarms = try await alarm(.with { $0.action = .get }).alarms
      let names = alarms.map { $0.alarm.name + " " }.joined()
      return EndpointHealth(endpoint: endpoint, took: took, error: alarms.isEmpty ? nil : "Active Alarm(s): \(names)")
    } catch {
      return EndpointHealth(endpoint: endpoint, took: took, error: missingAlarmList)
    }
  }
}

extension Invocation {
  /// Repeats a check that may have failed because the token came from another member.
  fileprivate func recheckingWithOwnLogin(_ first: EndpointHealth) async throws -> EndpointHealth {
    var connection = session.connection
    guard conventions.logsInAtEachEndpoint, connection.user != nil,
      [EtcdError.invalidAuthToken.message, missingAlarmList].contains(first.error)
    else { return first }
    connection.endpoints = [first.endpoint]
    let client = try session.open(connection).etcd
    let health = await client.health(of: first.endpoint)
    await client.close()
    return health
  }

  /// The endpoints in use, or every member's client addresses with `--cluster`.
  func endpoints() async throws -> [String] {
    guard self[EndpointFlags.cluster] else { return etcd.endpoints }
    let members: [Member]
    do throws(EtcdError) {
      members = try await etcd.currentMembers().members
    } catch {
      throw ShellError(error).rewording { "failed to fetch endpoints from etcd cluster member list: \($0)" }
    }
    let addresses = members.flatMap { etcd.addresses(of: $0, among: members) }
    for address in Set(addresses).sorted() where members.count(where: { $0.clientUrls.contains(address) }) > 1 {
      try warn("several members advertise \(address), so they can't be reached individually")
    }
    return addresses
  }
}
