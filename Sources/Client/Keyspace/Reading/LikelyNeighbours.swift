import Essentials

/// Guesses how the names after a directory begin, so that ``DirectoryLister`` can look for many of them at once. A wrong
/// guess only costs a request.
///
///     previous entry   directory    beginnings
///     /pods/           /roles/      /s  /t … /z
///     /node-16/        /node-17/    /node-18  /node-19  /node-2  /node-3 … /node-9
struct LikelyNeighbours {
  /// The number of digits at the end of a name that are expected to count up.
  private static let digitsMax = 3
  /// Above this many keys, it is worth about 80 more requests to keep etcd from counting them once more.
  private static let manyKeys = 50_000
  private static let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
  private static let alphabets = [digits, UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z")]

  private let name: [UInt8]
  /// Where the name differs from the previous entry.
  private let fork: Int
  /// The positions of the final digits, from right to left. Empty unless the directories seem to be numbered.
  private let number: [Int]

  /// - Parameter sharedLength: what the directory has in common with the previous entry; nil if it is the first.
  init(of directory: Data, prefixLength: Int, sharedLength: Int?) {
    let name = [UInt8](directory)
    let finalDigits = name.indices.dropFirst(prefixLength).dropLast().reversed().prefix {
      Self.digits.contains(name[$0])
    }
    let isNumbered = sharedLength.map { $0 >= name.count - 1 - finalDigits.count } ?? true
    self.name = name
    fork = sharedLength ?? prefixLength
    number = isNumbered ? Array(finalDigits.prefix(Self.digitsMax)) : []
  }

  /// In key order.
  func beginnings(amongKeys keyCount: Int) -> [Data] {
    var beginnings: [Data] = []
    for position in Set(number + [fork]).sorted(by: >) where position < name.count {
      guard let alphabet = Self.alphabets.first(where: { $0.contains(name[position]) }) else { continue }
      let addsLastDigit = position == number.dropFirst().first && keyCount > Self.manyKeys
      for character in alphabet where character > name[position] {
        let beginning = Data(name[..<position] + [character])
        beginnings.append(beginning)
        if addsLastDigit { beginnings += Self.digits.dropFirst().map { beginning + [$0] } }
      }
    }
    return beginnings
  }
}
