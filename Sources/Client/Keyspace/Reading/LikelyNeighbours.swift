import Essentials

/// Guesses the prefixes of a directory's next siblings, so that ``DirectoryLister`` can look for many at once. A wrong
/// guess only costs a request.
///
///     previous entry   directory    beginnings
///     /pods/           /roles/      /s  /t … /z
///     /node-16/        /node-17/    /node-18  /node-19  /node-2  /node-3 … /node-9
struct LikelyNeighbours {
  /// The number of digits at the end of a name that are expected to count up.
  private static let digitsMax = 3
  /// Above this many keys, two digits are guessed at once: 80 more requests cost etcd less than recounting the keys.
  private static let manyKeys = 50_000
  private static let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
  private static let alphabets = [digits, UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z")]

  private let name: [UInt8]
  /// Where the name differs from the previous entry.
  private let firstDifference: Int
  /// The positions of the final digits, right to left. Empty unless the name seems numbered like the previous entry.
  private let digitPositions: [Int]

  /// - Parameter sharedLength: the length of the prefix shared with the previous entry; nil if there is no such entry.
  init(of directory: Data, prefixLength: Int, sharedLength: Int?) {
    let name = [UInt8](directory)
    let positionsBeforeSlash = name.indices.dropFirst(prefixLength).dropLast()
    let finalDigits = positionsBeforeSlash.reversed().prefix { Self.digits.contains(name[$0]) }
    let numberStart = name.count - 1 - finalDigits.count
    let isNumbered = if let sharedLength { sharedLength >= numberStart } else { true }
    self.name = name
    firstDifference = sharedLength ?? prefixLength
    digitPositions = isNumbered ? Array(finalDigits.prefix(Self.digitsMax)) : []
  }

  /// The guessed prefixes of the following names, in key order.
  func beginnings(amongKeys keyCount: Int) -> [Data] {
    var beginnings: [Data] = []
    for position in Set(digitPositions + [firstDifference]).sorted(by: >) where position < name.count {
      guard let alphabet = Self.alphabets.first(where: { $0.contains(name[position]) }) else { continue }
      let isTensDigit = position == digitPositions.dropFirst().first
      let addsLastDigit = isTensDigit && keyCount > Self.manyKeys
      for character in alphabet where character > name[position] {
        let beginning = Data(name[..<position] + [character])
        beginnings.append(beginning)
        if addsLastDigit { beginnings += Self.digits.dropFirst().map { beginning + [$0] } }
      }
    }
    return beginnings
  }
}
