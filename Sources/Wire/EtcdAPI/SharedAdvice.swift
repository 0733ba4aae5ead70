/// Remedy texts that several errors share. Users may follow them literally, so each states when it is safe, and none
/// deletes data.
public enum SharedAdvice {
  public static let replaceMember = """
    if the other members have a quorum, replace this member with etch's `member replace` and start it with an \
    empty data directory. Keep the old directory
    """

  /// The advice for a damaged data directory. It says to restore all members or none, so that their data stays equal.
  public static let damagedDataDirectory = """
    the data directory was not changed; \(replaceMember). Restore a snapshot only if the whole cluster is lost, \
    and in that case restore every member. To do that, or to recover the keys from this directory, see \
    `help recovery`
    """

  /// The advice for members whose data may differ. Hashes are comparable only if taken at the same revision.
  /// - Parameter revision: a revision that all members have, if known.
  public static func differingData(at revision: Int64? = nil) -> String {
    """
    compare the members' hashes at the same revision with `endpoint hashkv --cluster --rev \
    \(revision.map(String.init) ?? "REVISION")`. Replace a member only if its hash differs from the majority's; \
    see `help incidents`
    """
  }
}

extension EtcdError {
  /// ``noSpace``, with the command that frees space.
  public static func quotaExceeded(cause: String) -> EtcdError {
    noSpace.explained(
      cause: cause, remedy: "free space by compacting the history and defragmenting, then disarm the alarm",
      run: ["fix nospace"])
  }
}
