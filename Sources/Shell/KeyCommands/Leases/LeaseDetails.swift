import Essentials
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let leaseOf = Command(
    "lease of", group: .leases, summary: "Shows the lease that a key is attached to",
    parameters: [Parameter("key", .key, .readsOne)],
    details: """
      Shows the same information as `lease timetolive`, but takes a key instead of a lease ID. Fails with exit status
      4 if the key has no lease.
      """,
    examples: ["put /app/lock me --ttl 60s", "lease of /app/lock"], effects: .readsKeys, output: .plain
  ) { invocation in
    let word = invocation.words[0]
    // Reads the value too, because etcd 3.7 leaves out the lease with `keysOnly`.
    let (found, revision) = try await invocation.etcd.pair(word.data, at: invocation.viewpoint.revision)
    guard let kv = found else { throw await invocation.missingKey(word.data, at: revision) }
    guard kv.lease != 0 else {
      throw ShellError(
        "\(word.shown) has no lease, so it does not expire",
        remedy: "to make a key expire, use `put KEY VALUE --ttl DURATION`",
        status: ExitStatus.conditionFailed, at: word)
    }
    let response = try await invocation.etcd.leaseTimeToLive(.with { $0.id = kv.lease })
    try await invocation.show(.leaseTimeToLive(response, keys: false))
  }
}

extension Invocation {
  /// Runs `lease list -l`, which shows the details of all leases, sorted by the time left.
  func listLeaseDetails() async throws {
    let leases = try await etcd.allLeases().sorted { ($0.ttl, $0.id) < ($1.ttl, $1.id) }
    willList(names: leases.map { leaseText($0.id) })
    try show(
      Records(
        ["lease", "granted ttl", "ttl", "keys"],
        rows: leases.map { lease in
          [.text(leaseText(lease.id)), .count(lease.grantedTtl), .count(lease.ttl), .keys(lease.keys)]
        }))
  }
}
