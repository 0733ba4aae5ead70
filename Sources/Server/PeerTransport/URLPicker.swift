import EtcdAPI

/// Selects which of a member's URLs to try. It keeps to one URL until that fails, then moves on to the next.
struct URLPicker {
  private(set) var all: [EtcdURL]
  private var picked = 0

  /// - Parameter texts: invalid URLs are ignored.
  init(_ texts: [String]) { all = texts.compactMap { try? EtcdURL($0) } }

  var current: EtcdURL? { all.isEmpty ? nil : all[picked] }

  /// All URLs, beginning with the one to try first.
  var inOrder: [EtcdURL] { Array(all[picked...] + all[..<picked]) }

  mutating func failed(_ url: EtcdURL) {
    if url == current { picked = (picked + 1) % all.count }
  }
}
