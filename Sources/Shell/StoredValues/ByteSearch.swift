import Platform

extension UnsafeRawBufferPointer {
  /// Whether the buffer contains these bytes. Uses `memchr`, which is far faster than the standard library's search.
  package func contains(text: [UInt8]) -> Bool {
    guard let first = text.first else { return true }
    var start = 0
    while start + text.count <= count,
      let found = memchr(baseAddress! + start, Int32(first), count - text.count - start + 1)
    {
      if memcmp(found, text, text.count) == 0 { return true }
      start = UnsafeRawPointer(found) - baseAddress! + 1
    }
    return false
  }
}
