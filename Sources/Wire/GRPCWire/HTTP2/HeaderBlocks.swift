import NIOCore
import NIOHPACK

/// The header compression of a connection, in both directions.
///
/// A connection repeats the same few header blocks. From the second time on, HPACK encodes their fields as table
/// indices, and an encoded block keeps its meaning until the table changes. Such blocks are cached, so one comparison
/// replaces the table lookups.
struct HeaderBlocks {
  private var encoder = HPACKEncoder(allocator: ByteBufferAllocator())
  private var decoder: HPACKDecoder
  private var encodingCache: [(fields: [HeaderList.Field], block: ByteBuffer)] = []
  private var decodingCache: [(block: ByteBuffer, section: FieldSection)] = []

  init(limits: Limits) {
    decoder = HPACKDecoder(
      allocator: ByteBufferAllocator(), maxDynamicTableSize: Settings().headerTableSize,
      // A decoder error ends the connection. With this margin, a moderately oversized list fails only its own stream.
      maxHeaderListSize: limits.maxHeaderListSize * 4)
  }

  /// Applies the peer's table size, capped at the RFC's 4 KiB to limit the memory of each connection.
  mutating func resizeEncoderTable(_ size: Int) {
    try! encoder.setDynamicTableSize(min(size, Settings().headerTableSize))
    encodingCache.removeAll()
  }

  mutating func encode(_ list: HeaderList) -> ByteBuffer {
    var block = encode(list.fields)
    if let timeout = list.timeout { HPACKBlock.append("grpc-timeout", timeout, to: &block) }
    return block
  }

  private mutating func encode(_ fields: [HeaderList.Field]) -> ByteBuffer {
    if let known = encodingCache.first(where: { $0.fields == fields }) { return known.block }
    var headers = HPACKHeaders()
    headers.reserveCapacity(fields.count)
    for field in fields {
      headers.add(name: field.name, value: field.value, indexing: field.isSecret ? .neverIndexed : .indexable)
    }
    var block = ByteBuffer()
    // The encoder throws only for table sizes and states that don't occur here.
    try! encoder.encode(headers: headers, to: &block)
    if HPACKBlock.changesTable(block) {
      encodingCache.removeAll(keepingCapacity: true)
    } else {
      if encodingCache.count == Self.cacheCapacity { encodingCache.removeFirst() }
      encodingCache.append((fields, block))
    }
    return block
  }

  /// Decodes a header block. Throws an HTTP2Error if the compression state is lost, and a StreamError if only this
  /// block is invalid.
  mutating func decode(_ block: ByteBuffer) throws -> FieldSection {
    if let known = decodingCache.first(where: { $0.block == block }) { return known.section }
    let headers: HPACKHeaders
    do {
      var rest = block
      headers = try decoder.decodeHeaders(from: &rest)
    } catch is NIOHPACKErrors.MaxHeaderListSizeViolation {
      throw HTTP2Error(.enhanceYourCalm, "a header list of over \(decoder.maxHeaderListSize) bytes")
    } catch {
      throw HTTP2Error(.compressionError, "a header block cannot be decoded: \(error)")
    }
    let changesTable = HPACKBlock.changesTable(block)
    if changesTable { decodingCache.removeAll(keepingCapacity: true) }
    let section = try FieldSection(headers)
    if !changesTable, block.readableBytes <= Self.maxCachedBlockSize {
      if decodingCache.count == Self.cacheCapacity { decodingCache.removeFirst() }
      // Copy it, because the block is a slice that would keep the whole read buffer alive.
      decodingCache.append((ByteBuffer(buffer: block), section))
    }
    return section
  }

  private static let cacheCapacity = 4
  private static let maxCachedBlockSize = 512
}

/// The fields of a header block to send, pseudo-fields first.
struct HeaderList {
  struct Field: Equatable {
    var name: String
    var value: String
    /// Whether to keep the field out of the compression table, where it could leak through sizes (RFC 7541, 7.1).
    var isSecret = false
  }

  var fields: [Field] = []
  /// The value of grpc-timeout. It differs for each call, so it isn't added to the table, where it would replace useful
  /// entries.
  var timeout: String?

  mutating func append(_ name: String, _ value: String) {
    fields.append(Field(name: name, value: value))
  }

  mutating func append(metadata: [(String, String)]) {
    for (name, value) in metadata {
      fields.append(Field(name: name, value: value, isSecret: name == "token" || name == "authorization"))
    }
  }
}

/// HPACK's representations that need no table (RFC 7541, 6).
enum HPACKBlock {
  /// Appends a field that isn't added to the table (6.2.2). Both texts must be shorter than 127 bytes.
  static func append(_ name: String, _ value: String, to block: inout ByteBuffer) {
    block.writeInteger(UInt8(0))
    for text in [name, value] {
      block.writeInteger(UInt8(text.utf8.count))
      block.writeString(text)
    }
  }

  /// Whether a block changes the compression table. To be safe, the result is also true if the block can't be parsed.
  static func changesTable(_ block: ByteBuffer) -> Bool {
    var rest = block.readableBytesView
    while let first = rest.first {
      if first & 0x80 != 0 {  // An indexed field.
        guard popInteger(&rest, prefixBits: 7) != nil else { return true }
      } else if first & 0xe0 == 0 {  // A literal that isn't indexed: its value, preceded by its name if the index is 0.
        guard let index = popInteger(&rest, prefixBits: 4) else { return true }
        for _ in 0..<(index == 0 ? 2 : 1) {
          guard let length = popInteger(&rest, prefixBits: 7), length <= rest.count else { return true }
          rest = rest.dropFirst(length)
        }
      } else {  // A literal that is added to the table, or a change of the table's size.
        return true
      }
    }
    return false
  }

  /// Removes an integer that starts in the low `prefixBits` of the first byte (5.1). Returns nil if it is invalid.
  private static func popInteger(_ bytes: inout ByteBufferView, prefixBits: UInt8) -> Int? {
    guard let first = bytes.popFirst() else { return nil }
    let mask = UInt8((1 << prefixBits) - 1)
    var value = Int(first & mask)
    guard first & mask == mask else { return value }  // Only a prefix of all ones is followed by more bytes.
    var shift = 0
    while let byte = bytes.popFirst() {
      guard shift < 28 else { return nil }
      value += Int(byte & 0x7f) << shift
      guard byte & 0x80 != 0 else { return value }
      shift += 7
    }
    return nil
  }
}
