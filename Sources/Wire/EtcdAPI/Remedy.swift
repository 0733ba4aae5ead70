/// Advice that several errors share. Someone will follow it to the letter, so each text names the condition under which
/// it is safe, and none deletes data.
public enum Remedy {
  public static let replaceMember =
    "if the other members have a quorum, replace this one with etch's `member replace`, and start it with a new "
    + "folder; keep the old one"

  /// A member that is restored alone returns with other data under the same ID.
  public static let damagedDataDirectory =
    "nothing in the folder was changed; \(replaceMember). Restore a snapshot only if the whole cluster is lost, and "
    + "then on all members: see `help clusters`. To get the keys out of this folder, see `help recovery`"

  /// Under writes, the hashes of consistent members differ unless all are taken at one revision.
  /// - Parameter revision: one that all members have, if it is known.
  public static func differingData(at revision: Int64? = nil) -> String {
    "compare the members at one revision: `endpoint hashkv --cluster --rev \(revision.map(String.init) ?? "REVISION")`; "
      + "replace a member only if it differs from a majority: see `help incidents`"
  }

  public static let noSpace = "`fix nospace` frees space: it compacts the history, defragments, and disarms the alarm"
}
