import Platform
import ShellFlags

/// Lists the files whose name matches the last segment of the typed path. `~/` stays as typed.
enum FileLister {
  static func list(_ typed: [UInt8]) -> Completer.Matches {
    let slash = UInt8(ascii: "/")
    if typed == [UInt8(ascii: "~")] { return .init(words: [.init("~/", isWhole: false)]) }
    let parent = typed.lastIndex(of: slash).map { Array(typed[...$0]) } ?? []
    let namePrefix = typed[parent.count...]
    let expanded = HomePath.expanded(parent)
    let path = parent.isEmpty ? "." : String(decoding: expanded, as: UTF8.self)
    let dot = UInt8(ascii: ".")
    let visible = (SystemCalls.entries(in: path) ?? []).map(\.name).filter {
      $0.first != dot || namePrefix.first == dot
    }
    let names = NameMatcher.best(of: visible, for: namePrefix) { $0 }
    let hasMore = names.count > KeyLister.limit
    let words = names.prefix(KeyLister.limit).sorted { $0.lexicographicallyPrecedes($1) }.map { name in
      let isDirectory = Self.isDirectory(String(decoding: expanded + name, as: UTF8.self))
      return Completer.Matches.Word(path: parent + name + (isDirectory ? [slash] : []), isWhole: !isDirectory)
    }
    return .init(words: words, hasMore: hasMore)
  }

  private static func isDirectory(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
  }
}
