/// Inserts combining marks, invisible characters and invalid UTF-8 into text. They join a separator to its neighbour, so
/// that a search by `Character` and a search by byte disagree.
public struct OddText {
  private static let insertions: [[UInt8]] =
    ["\u{301}", "\u{200c}", "\u{200d}", "\u{fe0f}", "\u{20e3}", "\u{600}", "\u{feff}"].map { Array($0.utf8) }
    + [[0xff], [0xc3], [0x80], [0xed, 0xa0, 0x80]]

  /// Values with each separator that a flag or argument can have. No server listens at their addresses.
  public static let samples = [
    "127.0.0.1:0", "http://127.0.0.1:0/a,https://[::1]:0", "unix://none.sock:0", "name=http://127.0.0.1:0",
    "user:password", "1h2.5m", "-1", "10MB", "a/b.c@2", "a/*/[b-c]", "2024-01-02T03:04:05Z", "jwt,ttl=1s", "a,b|c",
    #"{"a":["${b}"]}"#, ".a[0].b",
  ]

  private var random: SeededGenerator

  public init(seed: UInt64) { random = SeededGenerator(seed: seed) }

  /// The text with one or two insertions, each at one of its ends or beside a separator.
  public mutating func bytes(from text: [UInt8]) -> [UInt8] {
    let separators = text.indices.filter { !Character(Unicode.Scalar(text[$0])).isLetter }
    let places = [0, text.count] + separators + separators.map { $0 + 1 }
    var bytes = text
    for place in places.shuffled(using: &random).prefix(.random(in: 1...2, using: &random)).sorted(by: >) {
      bytes.insert(contentsOf: Self.insertions.randomElement(using: &random)!, at: place)
    }
    return bytes
  }

  public mutating func string(from text: String) -> String {
    String(decoding: bytes(from: Array(text.utf8)), as: UTF8.self)
  }

  /// One of the ``samples``, with insertions.
  public mutating func sample() -> [UInt8] { bytes(from: Array(Self.samples.randomElement(using: &random)!.utf8)) }
}
