import Browse
import ClusterCommands
import KeyCommands
import ShellCore

extension CommandTable {
  /// All commands, in the order in which help lists them.
  package static let standard = CommandTable([
    .get, .put, .del, .txn, .assertion,
    .edit, .cp, .mv, .export, .import,
    .browse, .changeDirectory, .printDirectory, .ls, .tree, .find, .keys, .grep, .diskUsage,
    .at, .log, .diff, .revert, .undo,
    .watch, .watches, .foreground, .unwatch, .awaitChanges, .monitor,
    .leaseGrant, .leaseRevoke, .leaseTimeToLive, .leaseList, .leaseOf, .leaseKeepAlive,
    .lock, .elect, .locks,
    .memberList, .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .memberReplace, .memberRestart,
    .moveLeader,
    .status, .health, .top, .endpointHealth, .endpointStatus, .endpointHashKV, .raft,
    .labStatus, .labStop, .labStart, .labKill, .labPause, .labResume, .labPartition, .labDelay, .labDrop, .labDisk,
    .labHeal, .labTimeline,
    .authEnable, .authDisable, .authStatus, .login, .can,
    .userAdd, .userDelete, .userGet, .userList, .userPassword, .userGrantRole, .userRevokeRole,
    .roleAdd, .roleDelete, .roleGet, .roleList, .roleGrantPermission, .roleRevokePermission,
    .compaction, .defrag, .snapshotSave, .snapshotStatus, .snapshotRestore, .hashFile, .migrate,
    .alarmList, .alarmDisarm, .downgradeValidate, .downgradeEnable, .downgradeCancel,
    .fixNoSpace, .bigKeys, .hotKeys,
    .makeMirror, .checkPerf, .checkDatascale, .checkV2Store, .benchPut, .benchGet, .benchWatch, .benchTransaction,
    .settings, .connect, .context, .use, .source, .let, .alias, .each, .repeat, .every, .time, .sleep, .explain,
    .system,
    .echo, .test, .bracketedTest, .succeed, .fail, .history, .clear,
    .completion, .options, .version, .help, .exit,
    .set, .mk, .update, .rm, .mkdir, .rmdir, .clusterHealth,
  ])

  /// etcdutl's commands, which work on files and directories that no node has open.
  static let etcdutl = CommandTable(
    [
      .backup, .checkV2Store, .completion, .defrag, .hashFile, .migrate, .snapshotRestore, .snapshotSaveElsewhere,
      .snapshotStatus, .version, .help,
    ], for: .etcdutl)

  /// The same commands under the name `etcdctl`. Help lists only etcdctl's own.
  static let etcdctl = CommandTable(
    standard.commands, for: .etcdctl, listing: EtcdctlCommands.names.union(EtcdctlCommands.laterNames))
}
