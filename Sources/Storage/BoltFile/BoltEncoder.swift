/// Turns sorted pairs into the pages of a backend file in bbolt's format.
///
/// The file begins with two meta pages, whose contents are known only at the end. ``BoltWriter`` seeks back to write
/// them. To stream a file instead, encode it twice: first with `onlyMeasures` to get the meta pages, then in full.
public struct BoltEncoder: Sendable {
  /// What is known only after the last page: the two meta pages, and the size of the file.
  public struct Head: Sendable {
    public let metaPages: [UInt8]
    public let fileSize: Int
  }

  private var pages: PageStream
  private var bucket: [UInt8]?
  private var tree = TreeBuilder()
  /// The name and the value of each bucket in the tree of buckets.
  private var roots: [(name: [UInt8], value: [UInt8])] = []

  /// - Parameter onlyMeasures: if true, the encoder only computes the ``Head``, and never calls `fill`.
  public init(onlyMeasures: Bool = false) { pages = PageStream(keepsBytes: !onlyMeasures) }

  /// The finished pages that follow the meta pages. Remove those that you have used.
  public var bytes: [UInt8] {
    get { pages.bytes }
    _modify { yield &pages.bytes }
  }

  /// Begins a bucket and ends the previous one. A bucket may stay empty.
  public mutating func beginBucket(_ name: String) {
    endBucket()
    bucket = Array(name.utf8)
  }

  /// Adds a pair to the current bucket. Keys must ascend within a bucket and have 1 to ``BoltWriter/keySizeMax`` bytes.
  /// - Parameter fill: writes the value into its place.
  public mutating func add(
    _ key: UnsafeRawBufferPointer, valueCount: Int, fill: (UnsafeMutableRawBufferPointer) -> Void
  ) {
    precondition((1...BoltWriter.keySizeMax).contains(key.count) && bucket != nil)
    let keepsBytes = pages.keepsBytes
    tree.add(key, valueCount: valueCount, to: &pages) { if keepsBytes { fill($0) } }
  }

  public mutating func add(_ key: [UInt8], _ value: [UInt8]) {
    key.withUnsafeBytes { key in add(key, valueCount: value.count) { $0.copyBytes(from: value) } }
  }

  /// Adds the last pages.
  public mutating func finish() -> Head {
    endBucket()
    for root in roots.sorted(by: { $0.name.lexicographicallyPrecedes($1.name) }) {
      root.name.withUnsafeBytes { name in
        tree.add(name, valueCount: root.value.count, flags: Page.bucketFlag, to: &pages) {
          $0.copyBytes(from: root.value)
        }
      }
    }
    return pages.finish(root: tree.finish(&pages))
  }

  private mutating func endBucket() {
    guard let name = bucket.take() else { return }
    // Store a small bucket inline in its parent's page, as bbolt does, so that an empty database is as small as etcd's.
    let inlinePage = tree.inlinePage
    // The bucket header: the root page (0 if inline), then the sequence number.
    var value: [UInt8] = []
    value.append(number: inlinePage == nil ? tree.finish(&pages) : 0)
    value.append(number: UInt64(0))
    roots.append((name, value + (inlinePage ?? [])))
    tree = TreeBuilder()
  }
}
