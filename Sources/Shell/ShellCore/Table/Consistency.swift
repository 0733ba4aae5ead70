/// Linearizable reads see every earlier write. Serializable ones may be answered by a member that is behind.
package enum Consistency: String, FlagChoice {
  case linearizable = "l", serializable = "s"

  package static let flag = Flag.choice(
    "consistency", default: Self.linearizable,
    "l confirms each read with the leader; s takes the member's own data, which may be old"
  ) {
    "unknown consistency flag \"\($0)\""
  }
}
