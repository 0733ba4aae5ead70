import EtcdAPI

/// The members of the cluster, as reported by the node with the highest applied index.
struct Membership: Sendable {
  private(set) var members: [Member] = []
  /// The former members. IDs are not reused.
  private(set) var removed: Set<UInt64> = []
  /// The names of the initial members, used until a node has reported the member list.
  private var initialMembers: [String]
  /// The index that the reporting node had applied. Older reports are ignored.
  private var index: UInt64 = 0
  /// Names for members that haven't published theirs yet.
  private(set) var names: [UInt64: String]

  init(initialMembers: [String] = [], names: [UInt64: String] = [:]) {
    self.initialMembers = initialMembers
    self.names = names
  }

  mutating func name(_ id: UInt64, _ name: String) { names[id] = name }

  mutating func adopt(_ members: [Member], appliedIndex: UInt64) {
    guard appliedIndex >= index, !members.isEmpty else { return }
    index = appliedIndex
    removed.formUnion(self.members.map(\.id))
    removed.subtract(members.map(\.id))
    self.members = members
  }

  /// The name of a member; empty if it is unknown.
  func name(of member: Member) -> String { member.name.isEmpty ? names[member.id, default: ""] : member.name }

  func member(named name: String) -> Member? { members.first { self.name(of: $0) == name } }

  /// The names of the voters.
  var voters: [String] { members.isEmpty ? initialMembers : members.filter { !$0.isLearner }.map(name) }

  /// The member that a node called `name` becomes when it starts: the one added under that name, or else the only one
  /// without a name.
  func unstarted(for name: String) -> Member? {
    let unstarted = members.filter(\.name.isEmpty)  // A member publishes its name when it starts.
    if let named = unstarted.first(where: { names[$0.id] == name }) { return named }
    let unnamed = unstarted.filter { names[$0.id] == nil }
    return unnamed.count == 1 ? unnamed[0] : nil
  }
}
