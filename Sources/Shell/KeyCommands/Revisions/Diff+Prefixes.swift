import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellLanguage

extension Comparer {
  /// Compares the keys under two prefixes by the rest of their names, and returns true if they differ. The new keys are
  /// renamed to the old prefix for the comparison, and get their real names back for the output.
  func showDifferences(betweenPrefixes old: Side, _ new: Side, keysOnly: Bool) async throws -> Bool {
    let now = try await invocation.etcd.currentRevision()
    let revisions = (old: old.revision == 0 ? now : old.revision, new: new.revision == 0 ? now : new.revision)
    let oldKeys = StoredKeys(KeySelection(prefix: old.key), on: invocation.etcd, at: revisions.old)
    var newKeys = RenamedKeys(scan: KeyScan(KeyRange(prefix: new.key), on: invocation.etcd, at: revisions.new)) {
      old.key + $0.dropFirst(new.key.count)
    }
    let differences = Differences(invocation)
    var isDifferent = false
    var hasChangesBeforeFiltering = false
    let filter = invocation.filter
    let sameCount = try await newKeys.compare(with: oldKeys, by: ==) { change, _ in
      hasChangesBeforeFiltering = true
      var change = change
      let newName = new.key + change.key.dropFirst(old.key.count)
      guard filter.contains(change.key), filter.contains(newName) else { return }
      isDifferent = true
      change.new?.key = newName
      if change.old == nil { change.key = newName }
      if keysOnly { differences.showKey(of: change) } else { differences.show(change, between: revisions) }
    }
    if sameCount == 0, !hasChangesBeforeFiltering {
      throw ShellError(
        "no keys found under \(invocation.quoted(old.key)) or \(invocation.quoted(new.key))",
        status: ExitStatus.conditionFailed)
    }
    return isDifferent
  }
}

/// The keys of a scan under other names. `rename` must preserve the order of the keys.
private struct RenamedKeys: KeyPages {
  var scan: KeyScan
  let rename: (Data) -> Data
  let leaseTTLs: [Int64: Int64] = [:]
  let isAscending = true

  mutating func next() async throws -> [KeyValue]? {
    let page = try await scan.next()
    return page?.map { KeyValue(rename($0.key), $0.value, lease: $0.lease) }
  }
}
