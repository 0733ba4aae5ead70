extension BinaryInteger {
  /// The number with leading zeros up to `digits`, as Go's `%02x` writes it for two. It must not be negative.
  @inlinable
  public func hexadecimal(digits: Int, uppercase: Bool = false) -> String {
    let text = String(self, radix: 16, uppercase: uppercase)
    return String(repeating: "0", count: Swift.max(0, digits - text.utf8.count)) + text
  }
}
