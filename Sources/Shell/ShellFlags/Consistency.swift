/// Linearizable reads see every earlier write. Serializable ones may be answered by a member that is behind.
package enum Consistency: String, FlagChoice {
  case linearizable = "l", serializable = "s"

  package static let flag = Flag.choice(
    "consistency", default: Self.linearizable,
    "l for linearizable reads, confirmed with the leader; s for serializable reads, which may be stale"
  ) {
    "unknown consistency flag \"\($0)\""
  }
}
