import ClusterCommands
import Essentials
import EtcdAPI
import EtcdClient
import KeyCommands
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// The commands for `ETCDCTL_API=2 etcdctl`. They have etcdctl v2's syntax, but work on the v3 keys.
///
/// etcd v2 had a separate store with directories and a time to live for each key. Commands that need it are refused.
extension CommandTable {
  static let etcdctlV2 = CommandTable(
    [
      .set, .mk, .update, .rm, .ls, .mkdir, .rmdir, .getV2, .clusterHealth, .memberListV2, .memberAdd,
      .memberRemoveV2, .memberUpdateV2, .versionV2, .help,
    ] + Command.unsupported, for: .etcdctl)
}

extension Session {
  /// Throws if a v2 command would write keys beside a real v2 store, whose clients would still read the old values.
  func refuseWriteBesideV2Store(by words: [Word]) async throws {
    guard let (command, remote) = v2KeyCommand(in: words), command.writesInV2 else { return }
    try await remote.connect()
    guard await remote.servesV2Store(within: connection.commandTimeout) else { return }
    throw ShellError(
      "\(command.name) was not run, because this server has a separate v2 store",
      cause: "etch would change the v3 keys, which v2 clients don't see",
      remedy: "\(Self.remedyForV2Store); to change the v3 keys, run the same command with etch",
      status: ExitStatus.unsupported)
  }

  /// Tells the user if a v2 command has read keys on a server that has a real v2 store, which the command bypassed.
  func noteSeparateV2Store(after words: [Word]) async {
    guard let (command, remote) = v2KeyCommand(in: words), !command.writesInV2,
      await remote.servesV2Store(within: .milliseconds(500))
    else { return }
    note(
      Warning(
        "this server has a separate v2 store, but this command used the v3 keys, which v2 clients don't see",
        remedy: Self.remedyForV2Store))
  }

  private static let remedyForV2Store = "to use the v2 store, run etcd's own etcdctl 3.4 or 3.5"

  private func v2KeyCommand(in words: [Word]) -> (Command, RemoteEtcd)? {
    guard program == .etcdctl, !connection.followsEtcdctl,
      let command = try? table.parse(words).command, command.usesKeys,
      let remote = etcd.unwrapped as? RemoteEtcd
    else { return nil }
    return (command, remote)
  }
}

extension Command {
  fileprivate var usesKeys: Bool { parameters.contains { $0.kind == .key || $0.kind == .directory } }

  /// Only the v2 store has directories to create and remove.
  fileprivate var writesInV2: Bool { effects.writes || [Self.mkdir.name, Self.rmdir.name].contains(name) }

  fileprivate static let getV2 = Command(
    "get", group: .keys, summary: "Prints the value of a key", parameters: [Parameter("key", .key)],
    flags: [
      Flag.bool("sort", "ignored, because only one key is read"),
      Flag.bool("quorum", short: "q", "ignored, because every read already requires quorum"),
    ], examples: ["get /app/port"]
  ) { invocation in
    let keyWord = invocation.words[0]
    let key = Data(keyWord.bytes)
    let response = try await invocation.etcd.range(.with { $0.key = key })
    guard let found = response.kvs.first else {
      throw V2Error.keyNotFound(key).error(at: response.header.revision, word: keyWord)
    }
    try await invocation.show(.range(.with { $0.kvs = [found] }, valueOnly: true))
  }

  fileprivate static let memberListV2 = Command(
    "member list", group: .members, summary: "Lists the members with their addresses", examples: ["member list"]
  ) { invocation in
    let etcd = invocation.etcd
    let leader = await etcd.leader() ?? 0
    for member in try await etcd.memberList(.with { $0.linearizable = true }).members {
      let id = memberText(member.id)
      let peers = member.peerUrls.joined(separator: ",")
      invocation.reportRow(
        member.name.isEmpty
          ? "\(id)[unstarted]: peerURLs=\(peers)"
          : "\(id): name=\(member.name) peerURLs=\(peers) clientURLs=\(member.clientUrls.joined(separator: ",")) "
            + "isLeader=\(member.id == leader)")
    }
  }

  fileprivate static let memberRemoveV2 = Command(
    "member remove", group: .members, summary: "Permanently removes a member from the cluster",
    parameters: [Parameter("member", .member)], examples: ["member remove 8211f1d0f64f3269"], effects: .administers
  ) { invocation in
    let id = try await invocation.member(at: 0)
    _ = try await invocation.etcd.memberRemove(.with { $0.id = id })
    invocation.report("Removed member \(memberText(id)) from cluster")
  }

  fileprivate static let memberUpdateV2 = Command(
    "member update", group: .members, summary: "Changes the peer URLs of a member",
    parameters: [Parameter("member", .member), Parameter("peer_url", .url)],
    examples: ["member update 8211f1d0f64f3269 http://10.0.0.3:2380"], effects: .administers
  ) { invocation in
    let urlsWord = invocation.words[1]
    let urls = try invocation.peerURLs(urlsWord.text, from: urlsWord)
    let id = try await invocation.member(at: 0)
    _ = try await invocation.etcd.memberUpdate(
      .with {
        $0.id = id
        $0.peerUrls = urls
      })
    invocation.report("Updated member with ID \(memberText(id)) in cluster")
  }

  fileprivate static let versionV2 = Command(
    "version", group: .session, summary: "Prints the version of etcdctl", examples: ["version"]
  ) { invocation in
    invocation.report("etcdctl version: \(EtcdRelease.version)\nAPI version: 2")
  }

  fileprivate static let unsupported: [Command] = [
    ("backup", "then use `etcdctl snapshot save`"), ("setdir", "in v3 you do not need to create directories"),
    ("updatedir", "in v3 directories cannot expire; to make a key expire, use `etcdctl put KEY VALUE --lease LEASE`"),
    ("watch", "then use `etcdctl watch`"), ("exec-watch", "then use `etcdctl watch KEY -- COMMAND`"), ("import", nil),
    ("user", "then use `etcdctl user`"), ("role", "then use `etcdctl role`"), ("auth", "then use `etcdctl auth`"),
  ].map { (name: String, advice: String?) in
    Command(
      name, group: .keys, summary: "Not supported with ETCDCTL_API=2",
      parameters: [Parameter("word", .text, optional: true, repeated: true)], examples: [name], syntax: .literal
    ) { _ in
      throw ShellError(
        "\(name) is not supported with ETCDCTL_API=2",
        remedy: "unset ETCDCTL_API to use etcdctl v3" + (advice.map { "; \($0)" } ?? ""),
        status: ExitStatus.unsupported)
    }
  }
}
