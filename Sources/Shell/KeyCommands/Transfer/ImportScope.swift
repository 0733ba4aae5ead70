import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellLanguage

/// Determines which source keys an import selects, their new names, and which stored keys they are compared with.
struct ImportScope {
  let renaming: Renaming
  /// The key names that follow the source on the command line.
  let names: [Word]
  private let selection: KeySelection
  /// The `--exclude` filter, which applies to the keys under their new names.
  private let filter: KeyFilter
  /// True if the names select keys after the renaming, and not before.
  private let selectsNewNames: Bool

  init(
    _ renaming: Renaming, names: [Word], selecting selection: KeySelection, _ filter: KeyFilter, in source: KeySource
  ) {
    self.renaming = renaming
    self.names = names
    self.selection = selection
    self.filter = filter
    func isWithin(_ directory: Data, _ name: Word) -> Bool {
      DirectoryPath.prefix(of: name.data).starts(with: directory)
    }
    if renaming.strip.isEmpty {
      // The names in a file become keys only after --into has been applied.
      selectsNewNames = if case .file = source { true } else { false }
    } else {
      // With `--strip /prod --into /staging`, /staging/db can only be a new name.
      selectsNewNames =
        !renaming.into.isEmpty && names.allSatisfy { isWithin(renaming.into, $0) && !isWithin(renaming.strip, $0) }
    }
  }

  func keys(of source: KeySource) -> ImportedKeys {
    switch source {
    case .file(let pages): return ImportedKeys(of: pages, in: self)
    case .store(let etcd, let name):
      let readsWholeDirectory = !renaming.strip.isEmpty && (selectsNewNames || names.isEmpty)
      let sourceKeys = readsWholeDirectory ? KeySelection(prefix: renaming.strip) : selection
      return ImportedKeys(of: StoredKeys(sourceKeys, on: etcd, named: name), in: self)
    }
  }

  /// The stored keys to compare the source with. If `isConfined` is true, only keys under `--into` are returned, even
  /// if a name selects others.
  func targets(on etcd: any Etcd, at revision: Int64, isConfined: Bool) -> StoredKeys {
    let namesSelectStoredKeys = selectsNewNames && !names.isEmpty
    if renaming.isNone || (namesSelectStoredKeys && !isConfined) {
      return StoredKeys(selection, on: etcd, at: revision) { [filter] in filter.contains($0) }
    }
    return StoredKeys(KeySelection(prefix: renaming.into), on: etcd, at: revision) { key in
      guard filter.contains(key) else { return false }
      return selectsNewNames ? selection.contains(key) : renaming.oldNames(of: key).contains(where: selection.contains)
    }
  }

  /// The selected keys of a source under their new names. It also records what was not found or was left out.
  struct ImportedKeys: KeyPages {
    private var base: any KeyPages
    private let scope: ImportScope
    private(set) var count = 0
    /// The indices in `scope.names` of the names that have selected no key so far.
    private(set) var unused: [Int]
    /// The keys outside the directory of `--strip`.
    private(set) var outside = ChangeSet.Sample()
    /// The renamed keys that have a lease.
    private(set) var leased = ChangeSet.Sample()
    /// A key that already began with the `--into` directory, so that its new name has that directory twice.
    private(set) var doubled: Data?

    fileprivate init(of base: any KeyPages, in scope: ImportScope) {
      self.base = base
      self.scope = scope
      unused = Array(scope.names.indices)
    }

    var leaseTTLs: [Int64: Int64] { base.leaseTTLs }
    var isAscending: Bool { base.isAscending && scope.renaming.keepsOrder }
    var content: SourceContent { base.content }
    var skipped: [Data] { base.skipped.compactMap(scope.renaming.newName) }
    var missingSubmodules: [Data] { base.missingSubmodules.compactMap(scope.renaming.newName) }
    var isExplicitlyEmpty: Bool { base.isExplicitlyEmpty }
    var mayBeTruncated: Bool { base.mayBeTruncated }
    var leasedWithoutTTL: [KeyValue] {
      var copy = self  // These keys come again in the pages, and must be counted only then.
      return copy.imported(base.leasedWithoutTTL)
    }

    mutating func next() async throws -> [KeyValue]? {
      while let page = try await base.next() {
        let keys = imported(page)
        if count == 0 { try refuseDoubledDirectory(in: keys) }
        count += keys.count
        if !keys.isEmpty { return keys }
      }
      return nil
    }

    /// Throws for `--into /a` if the source seems to be an export of `/a/`. The first keys decide, before any write.
    private func refuseDoubledDirectory(in keys: [KeyValue]) throws(ShellError) {
      let into = scope.renaming.into
      guard doubled != nil, let first = keys.first, let twice = scope.renaming.newName(of: into),
        keys.allSatisfy({ $0.key.starts(with: twice) })
      else { return }
      let directory = Quoting.quoted(into.dropLast())
      throw .badArguments(
        "the source's keys are in \(directory) already, so --into would write \(Quoting.quoted(first.key))",
        remedy: """
          to keep the names, add --strip \(directory); to repeat the directory, also change --into to \
          \(Quoting.quoted(twice.dropLast()))
          """)
    }

    private mutating func imported(_ page: [KeyValue]) -> [KeyValue] {
      scope.filter.keys(in: scope.selectsNewNames ? selected(renamed(page)) : renamed(selected(page)))
    }

    private mutating func selected(_ page: [KeyValue]) -> [KeyValue] {
      let selection = scope.selection
      let keys = selection.keys(in: page)
      if selection.hasNames { unused.removeAll { name in keys.contains { selection.selects($0.key, byName: name) } } }
      return keys
    }

    private mutating func renamed(_ page: [KeyValue]) -> [KeyValue] {
      let renaming = scope.renaming
      if renaming.isNone { return page }
      if doubled == nil, renaming.strip.isEmpty, renaming.into.count > 1 {  // `--into /` doesn't count.
        doubled = page.first { $0.key.starts(with: renaming.into) }?.key
      }
      return page.compactMap { kv in
        var kv = kv
        guard let name = renaming.newName(of: kv.key) else {
          outside.add(kv.key)
          return nil
        }
        kv.key = name
        if kv.lease != 0 { leased.add(name) }
        return kv
      }
    }
  }
}
