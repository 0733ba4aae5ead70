/// A file's contents in pages. Pages that were never written take no memory and read as zeros.
struct MemoryPages: Sendable {
  private static let pageSize = 4096

  private(set) var size = 0
  private var pages: [[UInt8]?] = []

  mutating func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) {
    if offset + bytes.count > size { resize(to: offset + bytes.count) }
    var done = 0
    while done < bytes.count {
      let (page, start) = (offset + done).quotientAndRemainder(dividingBy: Self.pageSize)
      let count = min(bytes.count - done, Self.pageSize - start)
      var content = pages[page] ?? [UInt8](repeating: 0, count: Self.pageSize)
      pages[page] = nil  // Makes `content` uniquely referenced, which avoids a copy.
      content.withUnsafeMutableBytes {
        $0[start..<start + count].copyBytes(from: bytes[done..<done + count])
      }
      pages[page] = content
      done += count
    }
  }

  /// - Returns: the number of bytes read.
  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) -> Int {
    let wanted = max(0, min(buffer.count, size - offset))
    var done = 0
    while done < wanted {
      let (page, start) = (offset + done).quotientAndRemainder(dividingBy: Self.pageSize)
      let count = min(wanted - done, Self.pageSize - start)
      let target = UnsafeMutableRawBufferPointer(rebasing: buffer[done..<done + count])
      if let content = pages[page] {
        content.withUnsafeBytes { target.copyBytes(from: $0[start..<start + count]) }
      } else {
        target.initializeMemory(as: UInt8.self, repeating: 0)
      }
      done += count
    }
    return wanted
  }

  mutating func resize(to newSize: Int) {
    let count = (newSize + Self.pageSize - 1) / Self.pageSize
    if newSize < size {
      pages.removeLast(pages.count - count)
      // Clear the part of the last page that is cut off, because it must read as zeros if the file grows again.
      let rest = newSize % Self.pageSize
      if rest != 0, pages[count - 1] != nil {
        for index in rest..<Self.pageSize { pages[count - 1]![index] = 0 }
      }
    } else if count > pages.count {
      pages.append(contentsOf: repeatElement(nil, count: count - pages.count))
    }
    size = newSize
  }

  func nextWritten(from offset: Int) -> Int? {
    guard offset < size else { return nil }
    let first = offset / Self.pageSize
    guard let page = pages[first...].firstIndex(where: { $0 != nil }) else { return nil }
    return max(offset, page * Self.pageSize)
  }
}
