extension StringProtocol {
  /// Removes white space at both ends, like Go's `strings.TrimSpace`.
  public func trimmingWhitespace() -> SubSequence {
    let rest = drop { $0.isWhitespace }
    guard let end = rest.lastIndex(where: { !$0.isWhitespace }) else { return rest }
    return rest[...end]
  }
}
