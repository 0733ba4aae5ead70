import Diagnosis
import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage

extension Invocation {
  /// Adds the cause and the remedy that the client can't know, because they depend on the line or on further requests.
  package func explained(_ error: EtcdError) async -> EtcdError {
    // In a wrapper such as `time`, the inner command has already explained the error.
    if command.wraps { return error }
    if error.is(.compacted) { return await explained(compaction: error) }
    if error.code == .permissionDenied { return await explained(denial: error) }
    // Check whether the server is kine, which implements only a part of etcd's API on top of SQL.
    if Kine.mayHaveSent(error), let list = try? await etcd.memberList(MemberListRequest()),
      Kine.isListed(in: list.members)
    {
      return error.explained(cause: Kine.description, remedy: Kine.remedy)
    }
    guard session.mode == .prompt else { return error }
    if error.is(.userEmpty, .maintenanceUserEmpty) {
      return error.explained(
        cause: "authentication is enabled, and this session is not logged in",
        remedy: "log in as root or as another user", run: ["login root"])
    }
    guard error.isUnavailableOrTimeout, !session.node.isEmbedded else { return error }
    return await explainedIfQuorumIsLost(error)
  }

  private func explainedIfQuorumIsLost(_ error: EtcdError) async -> EtcdError {
    let examiner = session.examiner(through: etcd)
    let cluster = await CommandTimeout.$current.withValue(.seconds(1)) { await examiner.observe(.statusOnly) }
    guard let voters = cluster.voters, voters.areTooFew else { return error }
    var remedy =
      "start the members that are down; `status` lists them and explains how to recover if they are permanently lost"
    if command.effects.contains(.readsKeys) {
      remedy += ". Until then, `get -r DIRECTORY --consistency s` reads one member's copy"
    }
    return error.explained(cause: "no quorum: \(voters.shortage)", remedy: remedy)
  }

  private func explained(compaction error: EtcdError) async -> EtcdError {
    let specifiesRevision =
      viewpoint.revision != 0 || command.flags.contains { $0.name == "rev" && isGiven($0) }
      || zip(command.parameters, words).contains { parameter, word in
        [.revision, .integer].contains(parameter.kind) || word.splitAtRevision(withTimes: isTypedAtPrompt) != nil
      }
    guard specifiesRevision else {
      return error.explained(
        cause: "the history was compacted while \(command.name) was reading it",
        remedy: command.effects.writes
          ? "run the command again"
          : "run the command again; redirect long output to a file instead of reading it in a pager")
    }
    // etcd's error doesn't name the oldest revision, so ask for it.
    let key = firstKey.flatMap { $0.isEmpty ? nil : $0 } ?? KeyRange.all.key
    guard let oldest = await etcd.oldestRevision(watching: key) else { return error }
    return error.explained(
      cause: "the history before revision \(oldest) was removed by compaction",
      remedy: session.addingReplayAdvice(to: "use revision \(oldest) or later"))
  }

  /// The command's first key or directory argument; nil if it takes none, or if the command is about a user.
  private var firstKey: Data? {
    guard command.parameters.first?.kind != .user else { return nil }
    return command.parameters.firstIndex { $0.isKey || $0.kind == .directory }.map(directory(at:))
  }
}
