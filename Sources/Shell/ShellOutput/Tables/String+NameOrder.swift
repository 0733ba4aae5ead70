extension String {
  /// The order of names for a person: `node-2` comes before `node-10`, and a missing name comes last.
  package func sortsNaturally(before other: String) -> Bool {
    if isEmpty || other.isEmpty { return !isEmpty }
    return withPaddedNumbers < other.withPaddedNumbers
  }

  private var withPaddedNumbers: String {
    let digitCount = 20  // Enough for any 64-bit number.
    var padded = ""
    var rest = self[...]
    while !rest.isEmpty {
      let letters = rest.prefix { !$0.isNumber }
      let digits = rest[letters.endIndex...].prefix(while: \.isNumber)
      padded += letters
      if !digits.isEmpty { padded += String(repeating: "0", count: Swift.max(0, digitCount - digits.count)) + digits }
      rest = rest[digits.endIndex...]
    }
    return padded
  }
}
