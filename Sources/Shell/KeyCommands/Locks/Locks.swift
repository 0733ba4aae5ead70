import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let locks = Command(
    "locks", group: .locks, summary: "Lists the holders and waiters of locks and elections",
    parameters: [Parameter("lockname", .key, .readsOne, optional: true).naming(.lock)],
    details: """
      Shows one line per client, in queue order. The first client holds the lock or leads the election. The ttl column
      is the time left on the client's lease, in seconds, and the value column is its election proposal.

      Without a name, lists all locks and elections. If the name ends with a slash, lists those in that directory. At
      the prompt, lists those at or below the name, with or without the slash.
      """,
    examples: ["locks", "locks /locks/backup"], output: .records
  ) { invocation in
    let etcd = invocation.etcd
    let names: Set<Data>
    let argument = Data(invocation.words.first?.bytes ?? [])
    let isLockName = !invocation.words.isEmpty && argument.last != DirectoryPath.separator
    if isLockName {
      // At the prompt, also list the locks below the name. Otherwise, or if none is found, list only the named lock.
      let keys = invocation.showsTypedTables ? try await etcd.contenders(in: argument) : []
      let locksAtOrBelow = keys.compactMap { lockName(of: $0.key, on: $0.lease) }
      names = locksAtOrBelow.isEmpty ? [argument] : Set(locksAtOrBelow)
    } else {
      // Find the locks through their leases. At the prompt, `/jobs/` also selects the lock `/jobs` itself.
      let leases = try await etcd.allLeases()
      names = Set(leases.flatMap { lease in lease.keys.compactMap { lockName(of: $0, on: lease.id) } })
        .filter { $0.starts(with: argument) || (invocation.showsTypedTables && $0 == argument.dropLast()) }
    }
    var records = Records(["lock", "state", "lease", "ttl", "value"])
    for name in names.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
      let contenders = try await etcd.contenders(in: name)
      if let first = contenders.first, lockName(of: first.key, on: first.lease) != name {
        invocation.console.writeErrorLine(
          """
          \(Quoting.name(name)) is blocked by the key \(Quoting.name(first.key)), because etcd treats every \
          key under a lock's name as a waiting client
          """
        )
      }
      let leases = try await etcd.leases(contenders.map(\.lease).filter { $0 != 0 })
      for (index, contender) in contenders.enumerated() where lockName(of: contender.key, on: contender.lease) == name {
        records.rows.append([
          .key(name), .text(index == 0 ? "held" : "waits"), .text(leaseText(contender.lease)),
          leases.first { $0.id == contender.lease }.map { .count($0.ttl) } ?? .nothing,
          contender.value.isEmpty ? .nothing : .key(contender.value),
        ])
      }
    }
    try invocation.show(records)
    let wouldResolveToOtherName = names.contains { invocation.viewpoint.key(Array($0)) != Array($0) }
    if wouldResolveToOtherName {
      invocation.hint(
        "in this directory, a name without a leading slash means another lock; run `cd` to use it as listed")
    }
    if records.rows.isEmpty { await invocation.hintAtEmptyResult("no locks or elections found", under: argument) }
  }
}

extension Etcd {
  /// The queue of a lock, oldest first. etcd counts every key below the name, including the keys of nested locks.
  fileprivate func contenders(in name: Data) async throws(EtcdError) -> [KeyValue] {
    let range = KeyRange(prefix: name + Data("/".utf8))
    let response = try await self.range(
      .with {
        $0.range = range
        $0.sortTarget = .create
        $0.sortOrder = .ascend
      })
    return response.kvs
  }
}
