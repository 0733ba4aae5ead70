import NIOCore

/// Decompresses DEFLATE (RFC 1951) to a limited number of bytes.
///
/// It decodes bit by bit, which is slower than zlib's tables but much shorter. Clients hardly ever compress, and their
/// messages are small.
struct Inflater {
  enum Failure: Error, Equatable {
    case truncated
    case corrupt
    /// The result would exceed the limit.
    case tooLong
  }

  private var input: ByteBuffer
  private let limit: Int
  private var bits: UInt64 = 0  // Holds `bitCount` bits that were taken from `input`, but haven't been read yet.
  private var bitCount = 0
  private var output: [UInt8] = []

  /// Decompresses the stream at the beginning of `input` and moves the reader index to its end.
  static func inflate(_ input: inout ByteBuffer, limit: Int) throws(Failure) -> [UInt8] {
    var inflater = Inflater(input: input, limit: limit)
    while try inflater.readBlock() {}
    input = inflater.input
    // Give back to `input` any whole bytes that were read ahead.
    input.moveReaderIndex(to: input.readerIndex - inflater.bitCount / 8)
    return inflater.output
  }

  private init(input: ByteBuffer, limit: Int) {
    (self.input, self.limit) = (input, limit)
    output.reserveCapacity(min(limit, input.readableBytes * 4))
  }

  /// Reads bits, starting with the lowest of each byte.
  private mutating func read(_ count: Int) throws(Failure) -> Int {
    while bitCount < count {
      guard let byte = input.readInteger(as: UInt8.self) else { throw .truncated }
      bits |= UInt64(byte) << UInt64(bitCount)
      bitCount += 8
    }
    let value = bits & (1 << UInt64(count) - 1)
    bits >>= UInt64(count)
    bitCount -= count
    return Int(value)
  }

  /// Returns false after the last block.
  private mutating func readBlock() throws(Failure) -> Bool {
    let isLast = try read(1) == 1
    switch try read(2) {  // The block type: uncompressed, with fixed codes, or with dynamic codes.
    case 0: try readStored()
    case 1: try readCompressed(Self.fixedCodes)
    case 2: try readCompressed(try readCodes())
    default: throw .corrupt
    }
    return !isLast
  }

  private mutating func readStored() throws(Failure) {
    _ = try read(bitCount % 8)  // Skip to the next byte boundary.
    let length = try read(16)
    guard try read(16) == length ^ 0xffff else { throw .corrupt }  // The length is repeated with its bits inverted.
    guard output.count + length <= limit else { throw .tooLong }
    for _ in 0..<length { output.append(UInt8(try read(8))) }
  }

  private mutating func readCompressed(_ codes: Codes) throws(Failure) {
    while true {
      let symbol = try readSymbol(codes.literals)
      if symbol < 256 {  // A literal byte.
        guard output.count < limit else { throw .tooLong }
        output.append(UInt8(symbol))
      } else if symbol == 256 {  // The end of the block.
        return
      } else {  // A repetition of earlier output, given by a length and a distance.
        guard symbol - 257 < Self.lengths.count else { throw .corrupt }
        let (base, extra) = Self.lengths[symbol - 257]
        let length = base + (try read(extra))
        let distanceSymbol = try readSymbol(codes.distances)
        guard distanceSymbol < Self.distances.count else { throw .corrupt }
        let (distanceBase, distanceExtra) = Self.distances[distanceSymbol]
        try repeatOutput(length: length, distance: distanceBase + (try read(distanceExtra)))
      }
    }
  }

  /// Repeats earlier output. The ranges may overlap: a distance of 1 repeats the last byte.
  private mutating func repeatOutput(length: Int, distance: Int) throws(Failure) {
    guard distance <= output.count else { throw .corrupt }
    guard output.count + length <= limit else { throw .tooLong }
    for _ in 0..<length { output.append(output[output.count - distance]) }
  }

  private mutating func readSymbol(_ code: PrefixCode) throws(Failure) -> Int {
    var value = 0  // The bits read so far.
    var first = 0  // The lowest code of the current length. Codes of the same length are consecutive numbers.
    var index = 0  // The position of that code's symbol in `code.symbols`.
    for length in 1...PrefixCode.maxLength {
      value |= try read(1)
      let count = code.counts[length]
      if value - first < count { return code.symbols[index + value - first] }
      index += count
      first = (first + count) << 1
      value <<= 1
    }
    throw .corrupt
  }

  // MARK: Codes

  private struct Codes {
    var literals: PrefixCode
    var distances: PrefixCode
  }

  /// Reads the dynamic Huffman codes at the beginning of a block. The bit counts and offsets are from section 3.2.7.
  private mutating func readCodes() throws(Failure) -> Codes {
    let literalCount = try read(5) + 257
    let distanceCount = try read(5) + 1
    let codeLengthCount = try read(4) + 4
    guard literalCount <= 257 + Self.lengths.count, distanceCount <= Self.distances.count else { throw .corrupt }
    var codeLengths = [Int](repeating: 0, count: 19)
    for position in Self.lengthOrder.prefix(codeLengthCount) { codeLengths[position] = try read(3) }
    let code = try PrefixCode(lengths: codeLengths[...])  // The lengths of the two codes are themselves Huffman-coded.
    var symbolLengths: [Int] = []
    while symbolLengths.count < literalCount + distanceCount {
      switch try readSymbol(code) {
      case let length where length < 16: symbolLengths.append(length)
      case 16:  // Repeats the previous length. The symbols 17 and 18 give runs of zeros.
        guard let last = symbolLengths.last else { throw .corrupt }
        symbolLengths += [Int](repeating: last, count: try read(2) + 3)
      case 17: symbolLengths += [Int](repeating: 0, count: try read(3) + 3)
      default: symbolLengths += [Int](repeating: 0, count: try read(7) + 11)
      }
    }
    guard symbolLengths.count == literalCount + distanceCount else { throw .corrupt }
    return Codes(
      literals: try PrefixCode(lengths: symbolLengths.prefix(literalCount)),
      distances: try PrefixCode(lengths: symbolLengths.suffix(distanceCount)))
  }

  /// The codes that the RFC predefines (3.2.6).
  private static let fixedCodes = Codes(
    literals: try! PrefixCode(
      lengths: ([Int](repeating: 8, count: 144) + [Int](repeating: 9, count: 112) + [Int](repeating: 7, count: 24)
        + [Int](repeating: 8, count: 8))[...]),
    distances: try! PrefixCode(lengths: [Int](repeating: 5, count: 32)[...]))

  /// The order of the code lengths in the input (3.2.7).
  private static let lengthOrder = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15]

  /// For each symbol from 257: its shortest length, and the number of extra bits to add to it (3.2.5).
  private static let lengths: [(Int, Int)] =
    consecutiveRanges(
      from: 3, extraBits: [0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 3, 3, 4, 4, 4, 4, 5, 5, 5, 5])
    + [(258, 0)]

  private static let distances: [(Int, Int)] = consecutiveRanges(from: 1, extraBits: [0, 0] + (0..<28).map { $0 / 2 })

  private static func consecutiveRanges(from start: Int, extraBits: [Int]) -> [(Int, Int)] {
    var next = start
    return extraBits.map { bits in
      defer { next += 1 << bits }
      return (next, bits)
    }
  }
}

/// A canonical prefix code: the number of codes of each length, and the symbols in order of their codes.
private struct PrefixCode {
  static let maxLength = 15

  var counts = [Int](repeating: 0, count: maxLength + 1)
  var symbols: [Int] = []

  /// - Parameter lengths: the length of each symbol's code in bits; 0 for unused symbols.
  init(lengths: ArraySlice<Int>) throws(Inflater.Failure) {
    for length in lengths where length > 0 { counts[length] += 1 }
    var unused = 1  // The unassigned codes of the current length. Each further bit doubles them.
    for length in 1...Self.maxLength {
      unused = (unused << 1) - counts[length]
      guard unused >= 0 else { throw .corrupt }
    }
    for length in 1...Self.maxLength {
      for (symbol, itsLength) in zip(0..., lengths) where itsLength == length { symbols.append(symbol) }
    }
    // All codes must be assigned, unless there is no symbol, or only one symbol with a one-bit code (3.2.7).
    guard unused == 0 || symbols.count == counts[1] else { throw .corrupt }
  }
}
