extension String {
  /// The text without its middle if it is too long for a failure message.
  func shortened(toBytes limit: Int = 3000) -> String {
    guard utf8.count > limit else { return self }
    let start = String(decoding: utf8.prefix(limit / 2), as: UTF8.self)
    let end = String(decoding: utf8.suffix(limit / 2), as: UTF8.self)
    return "\(start)\n[\(utf8.count - limit) bytes omitted]\n\(end)"
  }
}
