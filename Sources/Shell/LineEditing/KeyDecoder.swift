/// A key or a pasted text.
public enum Key: Sendable, Equatable {
  case scalar(Unicode.Scalar)
  case up, down, left, right, home, end, delete, pageUp, pageDown
  case wordLeft, wordRight, deleteWord
  /// Shift-Tab.
  case backTab
  /// The text between the terminal's paste markers, unchanged.
  case paste(String)
}

/// Decodes the bytes from a terminal into keys.
///
///     1b 5b 31 3b 35 43      ESC [ 1 ; 5 C           .wordRight
///     e2 82 ac               €                       .scalar("€")
///     1b                     ESC, nothing after it   .scalar(ESC), after `expire` was called
///     1b 5b 32 30 30 7e …    ESC [ 200 ~ … ESC [ 201 ~   .paste(…)
///
/// A single ESC looks like the start of a sequence, so the caller must call `expire` if `timeout` passes without input.
struct KeyDecoder {
  private var bytes: [UInt8] = []
  private var head = 0  // The index of the first byte that is not yet decoded.
  private var pasted: [UInt8]?  // The text of a paste so far; nil outside a paste.
  private var isExpired = false
  private var lastKeyWasPrefix = false
  /// True if the key that `next()` last returned follows a prefix key: Ctrl-X, Ctrl-V or a single ESC.
  private(set) var isInSequence = false

  mutating func feed(_ more: some Sequence<UInt8>) {
    if head == bytes.count {
      bytes.removeAll(keepingCapacity: true)
      head = 0
    }
    bytes.append(contentsOf: more)
    isExpired = false
  }

  /// Milliseconds to wait for more input before `expire`; nil if no incomplete input is pending.
  ///
  /// A terminal sends an escape sequence at once, much faster than a user can type after ESC. A paste times out too,
  /// because its end marker is lost if Ctrl-C makes the terminal discard pending input.
  var timeout: Int32? {
    if pasted != nil { return 1000 }
    return hasPendingInput ? 25 : nil
  }

  var hasPendingInput: Bool { head < bytes.count }

  /// Call this if the last key was used on its own, so that it doesn't change the meaning of the next one.
  mutating func endSequence() { lastKeyWasPrefix = false }

  /// Reports that `timeout` has passed without input, so that `next()` decodes incomplete input as it is.
  mutating func expire() { isExpired = true }

  /// Whether Ctrl-C is in the input not yet decoded.
  var hasPendingInterrupt: Bool { pasted == nil && bytes[head...].contains(0x03) }

  /// Drops the first pending Enter and the input after it, but keeps everything from the next Ctrl-C on.
  mutating func dropPendingLineEnd() {
    guard pasted == nil, let start = bytes[head...].firstIndex(where: { $0 == 0x0d || $0 == 0x0a }) else { return }
    bytes.removeSubrange(start..<(bytes[start...].firstIndex(of: 0x03) ?? bytes.endIndex))
  }

  /// The next key; nil if more input is needed. Unknown sequences are skipped.
  mutating func next() -> Key? {
    guard let key = nextKey() else { return nil }
    isInSequence = lastKeyWasPrefix
    lastKeyWasPrefix = [.scalar(.escape), .scalar(.control("X")), .scalar(.control("V"))].contains(key)
    return key
  }

  private mutating func nextKey() -> Key? {
    while head < bytes.count || pasted != nil {
      if pasted != nil {
        guard let text = nextPaste() ?? (isExpired ? takePaste() : nil) else { return nil }
        return .paste(text)
      }
      guard bytes[head] == 0x1b else { return nextScalar() }
      guard head + 1 < bytes.count else { return isExpired ? takeByte() : nil }
      switch bytes[head + 1] {
      case UInt8(ascii: "["):
        guard let end = endOfControlSequence() else { return isExpired ? takeByte() : nil }
        let sequence = bytes[(head + 2)..<end]
        // A control character ends an incomplete sequence, and is a key itself. This matters most for Ctrl-C.
        guard bytes[end - 1] >= 0x20 else {
          head = end - 1
          continue
        }
        head = end
        if sequence.elementsEqual("200~".utf8) {
          pasted = []
        } else if let key = Self.key(controlSequence: sequence) {
          return key
        }
      case UInt8(ascii: "O"):
        guard head + 2 < bytes.count else { return isExpired ? takeByte() : nil }
        let sequence = bytes[(head + 2)..<(head + 3)]
        guard bytes[head + 2] >= 0x20 else {  // A control character ends this sequence too.
          head += 2
          continue
        }
        head += 3
        if let key = Self.key(controlSequence: sequence) { return key }
      default:
        return takeByte()
      }
    }
    return nil
  }

  private mutating func takePaste() -> String {
    defer { pasted = nil }
    return String(decoding: pasted!, as: UTF8.self)
  }

  private mutating func takeByte() -> Key {
    defer { head += 1 }
    return .scalar(Unicode.Scalar(bytes[head]))
  }

  /// The position after the `ESC [` sequence at `head`; nil if it is incomplete. Bytes 0x20 to 0x3f are parameters.
  private func endOfControlSequence() -> Int? {
    for index in (head + 2)..<bytes.count where !(0x20...0x3f).contains(bytes[index]) {
      return index + 1
    }
    return nil
  }

  private static func key(controlSequence: ArraySlice<UInt8>) -> Key? {
    guard let final = controlSequence.last else { return nil }
    let parameters = controlSequence.dropLast().split(separator: UInt8(ascii: ";"), omittingEmptySubsequences: false)
      .map { Int(String(decoding: $0, as: UTF8.self)) ?? 1 }
    // The second parameter is 1 plus modifiers: 2 for Alt, 4 for Control. Both move by words.
    let hasAltOrControl = parameters.count > 1 && (parameters[1] - 1) & 6 != 0
    switch final {
    case UInt8(ascii: "A"): return .up
    case UInt8(ascii: "B"): return .down
    case UInt8(ascii: "C"): return hasAltOrControl ? .wordRight : .right
    case UInt8(ascii: "D"): return hasAltOrControl ? .wordLeft : .left
    case UInt8(ascii: "H"): return .home
    case UInt8(ascii: "F"): return .end
    case UInt8(ascii: "Z"): return .backTab
    case UInt8(ascii: "M") where controlSequence.count == 1: return .scalar("\n")  // The keypad's Enter.
    case UInt8(ascii: "~"):
      switch parameters.first {
      case 1, 7: return .home
      case 4, 8: return .end
      case 3: return hasAltOrControl ? .deleteWord : .delete
      case 5: return .pageUp
      case 6: return .pageDown
      default: return nil
      }
    default: return nil
    }
  }

  private mutating func nextScalar() -> Key? {
    var decoder = UTF8()
    var rest = bytes[head...].prefix(4).makeIterator()
    let first = bytes[head]
    // In UTF-8, the number of leading one bits is the length of a multi-byte character.
    let length = (~first).leadingZeroBitCount
    if bytes.count - head < length && !isExpired && Self.isStartOfUTF8Character(bytes[head...]) { return nil }
    switch decoder.decode(&rest) {
    case .scalarValue(let scalar):
      head += UTF8.width(scalar)
      return .scalar(scalar)
    case .error, .emptyInput:
      head += 1
      return .scalar("\u{fffd}")
    }
  }

  private static func isStartOfUTF8Character(_ bytes: ArraySlice<UInt8>) -> Bool {
    (0xc2...0xf4).contains(bytes.first!) && bytes.dropFirst().allSatisfy { (0x80...0xbf).contains($0) }
  }

  /// Appends the input to `pasted`. At the end marker, returns the pasted text and keeps what follows as input.
  private mutating func nextPaste() -> String? {
    let endMarker = Array("\u{1b}[201~".utf8)
    pasted!.append(contentsOf: bytes[head...])
    // Search the new bytes, and the last old ones too, because the marker may be split between two reads.
    let searchFrom = max(0, pasted!.count - (bytes.count - head) - endMarker.count)
    head = bytes.count
    var index = searchFrom
    while index + endMarker.count <= pasted!.count {
      if pasted![index] == 0x1b && pasted![index..<(index + endMarker.count)].elementsEqual(endMarker) {
        bytes = Array(pasted![(index + endMarker.count)...])
        head = 0
        pasted!.removeSubrange(index...)
        return takePaste()
      }
      index += 1
    }
    return nil
  }
}
