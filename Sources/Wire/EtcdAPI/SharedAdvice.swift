/// Advice that several errors share. Someone will follow it to the letter, so each text names the condition under which
/// it is safe, and none deletes data.
public enum SharedAdvice {
  public static let replaceMember = """
    if the other members have a quorum, replace this member with etch's `member replace` and start it with an \
    empty data directory. Keep the old directory
    """

  /// A member that is restored alone returns with other data under the same ID.
  public static let damagedDataDirectory = """
    the data directory was not changed; \(replaceMember). Restore a snapshot only if the whole cluster is lost, \
    and in that case restore every member. To do that, or to recover the keys from this directory, see \
    `help recovery`
    """

  /// Under writes, the hashes of consistent members differ unless all are taken at one revision.
  /// - Parameter revision: one that all members have, if it is known.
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
