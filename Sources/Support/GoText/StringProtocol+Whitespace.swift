extension StringProtocol {
  /// Removes white space at both ends, like Go's `strings.TrimSpace`.
  public func trimmingWhitespace() -> SubSequence {
    let start = drop { $0.isWhitespace }
    guard let end = start.lastIndex(where: { !$0.isWhitespace }) else { return start }
    return start[...end]
  }
}
