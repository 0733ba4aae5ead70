/// A growable byte buffer for many small appends. Unlike `Array`, it needs no copy-on-write check for each append.
struct OutputBuffer: ~Copyable {
  private static let initialCapacity = 1000

  private var capacity = initialCapacity
  private var storage = UnsafeMutablePointer<UInt8>.allocate(capacity: initialCapacity)
  private var count = 0

  deinit { storage.deallocate() }

  var bytes: [UInt8] { Array(UnsafeBufferPointer(start: storage, count: count)) }
  var last: UInt8? { count > 0 ? storage[count - 1] : nil }

  @inline(__always)
  mutating func append(_ byte: UInt8, count: Int = 1) { extend(by: count).initialize(repeating: byte, count: count) }

  @inline(__always)
  mutating func append(_ bytes: UnsafeBufferPointer<UInt8>) {
    guard let start = bytes.baseAddress else { return }
    extend(by: bytes.count).initialize(from: start, count: bytes.count)
  }

  mutating func append(_ text: String) {
    var text = text
    text.withUTF8 { append($0) }
  }

  /// Adds `length` uninitialized bytes, and returns a pointer to them.
  @inline(__always)
  private mutating func extend(by length: Int) -> UnsafeMutablePointer<UInt8> {
    if count + length > capacity { grow(to: 2 * capacity + length) }
    defer { count += length }
    return storage + count
  }

  private mutating func grow(to newCapacity: Int) {
    let larger = UnsafeMutablePointer<UInt8>.allocate(capacity: newCapacity)
    larger.moveInitialize(from: storage, count: count)
    storage.deallocate()
    storage = larger
    capacity = newCapacity
  }
}
