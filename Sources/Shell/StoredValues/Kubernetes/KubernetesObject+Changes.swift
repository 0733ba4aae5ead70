import Documents

extension KubernetesObject {
  /// The fields that the API server and controllers update as a side effect of other changes.
  private static let bookkeeping: [[FieldChange.Step]] = [
    ["metadata", "managedFields"], ["metadata", "generation"], ["metadata", "resourceVersion"],
    ["metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"],
    ["metadata", "annotations", "deployment.kubernetes.io/revision"],
    ["metadata", "annotations", "endpoints.kubernetes.io/last-change-trigger-time"], ["status", "observedGeneration"],
  ].map { $0.map(FieldChange.Step.member) }
  /// The bookkeeping fields within each item of `status.conditions`.
  private static let conditionFields = [
    "lastTransitionTime", "lastUpdateTime", "lastHeartbeatTime", "lastProbeTime", "observedGeneration",
  ].map(FieldChange.Step.member)

  /// The fields that differ from an earlier version. Bookkeeping fields are only counted.
  package func changes(since old: KubernetesObject) -> (fields: [FieldChange], bookkeepingCount: Int) {
    var fields = [FieldChange]()
    var changedBookkeeping = Set<Int>()
    var conditionFieldCount = 0
    for change in FieldChange.all(from: old.document.sorted, to: document.sorted) {
      if let index = Self.bookkeeping.firstIndex(where: { change.path.starts(with: $0) }) {
        changedBookkeeping.insert(index)
      } else if change.path.starts(with: [.member("status"), .member("conditions")]),
        let field = change.path.last, Self.conditionFields.contains(field)
      {
        conditionFieldCount += 1
      } else {
        fields.append(change)
      }
    }
    return (fields, changedBookkeeping.count + conditionFieldCount)
  }

  /// The field manager that wrote this version, inferred from `managedFields`; nil if that is not conclusive.
  ///
  /// Prefers the only manager whose entry was updated. A write through `scale`, or a second write within one second,
  /// leaves the entry's time unchanged, so the fallback is the manager that owns the changed fields.
  package func writer(since old: KubernetesObject?, of changes: [FieldChange] = []) -> String? {
    func stamp(_ entry: Document) -> [String?] {
      ["manager", "operation", "subresource", "time"].map { entry[$0]?.string }
    }
    func onlyManager(of entries: [Document]) -> String? {
      let names = Set(entries.compactMap { $0["manager"]?.string })
      return names.count == 1 ? names.first : nil
    }
    let oldStamps = Set((old?.managerEntries ?? []).map(stamp))
    let updatedEntries = managerEntries.filter { !oldStamps.contains(stamp($0)) }
    if let manager = onlyManager(of: updatedEntries) { return manager }
    let hasNewGeneration = old?.document["metadata"]?["generation"]?.bytes != document["metadata"]?["generation"]?.bytes
    // If no entry was updated, a new generation makes every entry a candidate. Without a new generation, the write
    // probably bypassed the API server, so there is no candidate.
    let candidates = (updatedEntries.isEmpty && hasNewGeneration) ? managerEntries : updatedEntries
    let owners = candidates.filter { entry in
      changes.contains { $0.new != nil && entry.owns($0.path) }
    }
    return onlyManager(of: owners)
  }

  private var managerEntries: [Document] { document["metadata"]?["managedFields"]?.items ?? [] }
}

extension Document {
  /// True if this `managedFields` entry owns the field, or owns the enclosing list without naming the item.
  fileprivate func owns(_ path: [FieldChange.Step]) -> Bool {
    var fields = self["fieldsV1"]
    for step in path {
      switch step {
      case .member(let name): fields = fields?["f:\(name)"]
      case .item(let name):
        // A list item's entry has a name such as `k:{"name":"web"}`.
        guard let item = fields?.members?.first(where: { $0.name.contains(":\"\(name)\"") }) else {
          return fields != nil
        }
        fields = item.value
      }
    }
    return fields != nil
  }
}
