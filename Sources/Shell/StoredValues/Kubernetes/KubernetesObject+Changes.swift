import Documents

extension KubernetesObject {
  /// The fields that the API server and controllers change along with those that someone meant to change.
  private static let bookkeeping: [[FieldChange.Step]] = [
    ["metadata", "managedFields"], ["metadata", "generation"], ["metadata", "resourceVersion"],
    ["metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"],
    ["metadata", "annotations", "deployment.kubernetes.io/revision"],
    ["metadata", "annotations", "endpoints.kubernetes.io/last-change-trigger-time"], ["status", "observedGeneration"],
  ].map { $0.map(FieldChange.Step.member) }
  private static let conditionFields = [
    "lastTransitionTime", "lastUpdateTime", "lastHeartbeatTime", "lastProbeTime", "observedGeneration",
  ].map(FieldChange.Step.member)

  /// The fields that differ from an earlier version. Bookkeeping fields are only counted.
  package func changes(since old: KubernetesObject) -> (fields: [FieldChange], bookkeepingCount: Int) {
    var fields = [FieldChange]()
    var counted = Set<Int>()
    var timeCount = 0
    for change in FieldChange.all(from: old.document.sorted, to: document.sorted) {
      if let index = Self.bookkeeping.firstIndex(where: { change.path.starts(with: $0) }) {
        counted.insert(index)
      } else if change.path.starts(with: [.member("status"), .member("conditions")]),
        change.path.last.map(Self.conditionFields.contains) == true
      {
        timeCount += 1
      } else {
        fields.append(change)
      }
    }
    return (fields, counted.count + timeCount)
  }

  /// The manager that wrote this version; nil if the object doesn't tell.
  ///
  /// A write renews the time of its manager's entry, except through `scale` or twice in a second. It also takes over
  /// the fields that it changes. A write that bypasses the API server does neither, and leaves the generation as it is.
  package func writer(since old: KubernetesObject?, of changes: [FieldChange] = []) -> String? {
    func stamp(_ entry: Document) -> [String?] {
      ["manager", "operation", "subresource", "time"].map { entry[$0]?.string }
    }
    func onlyManager(of entries: [Document]) -> String? {
      let names = Set(entries.compactMap { $0["manager"]?.string })
      return names.count == 1 ? names.first : nil
    }
    let known = Set((old?.managers ?? []).map(stamp))
    let renewed = managers.filter { !known.contains(stamp($0)) }
    if let manager = onlyManager(of: renewed) { return manager }
    let hasNewGeneration = old?.document["metadata"]?["generation"]?.bytes != document["metadata"]?["generation"]?.bytes
    let owners = (renewed.isEmpty && hasNewGeneration ? managers : renewed).filter { entry in
      changes.contains { $0.new != nil && entry.owns($0.path) }
    }
    return onlyManager(of: owners)
  }

  private var managers: [Document] { document["metadata"]?["managedFields"]?.items ?? [] }
}

extension Document {
  /// True if this entry of `managedFields` has the field, or the list whose items it doesn't tell apart.
  fileprivate func owns(_ path: [FieldChange.Step]) -> Bool {
    var fields = self["fieldsV1"]
    for step in path {
      switch step {
      case .member(let name): fields = fields?["f:\(name)"]
      case .item(let name):
        // `k:{"name":"web"}`
        guard let item = fields?.members?.first(where: { $0.name.contains(":\"\(name)\"") }) else {
          return fields != nil
        }
        fields = item.value
      }
    }
    return fields != nil
  }
}
