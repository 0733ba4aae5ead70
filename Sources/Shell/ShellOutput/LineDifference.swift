import Essentials
import StoredValues

/// The difference between two texts, line by line with some context, like `diff -u`.
package struct LineDifference {
  package enum Line: Equatable {
    case removed(Data)
    case added(Data)
    case kept(Data)
    /// Lines were left out. The next line has these numbers, counted from 1.
    case skipped(toOld: Int, toNew: Int)
    /// The texts differ too much to find the fewest changes. All lines between their common head and tail follow as changed.
    case notCompared
  }

  /// Explains ``Line/notCompared``.
  package static let notComparedNote =
    "too many lines differ to compare them, so some unchanged lines may be marked too"

  /// The number of unchanged lines to show before and after a change.
  private static let context = 3

  /// Compares two texts. A nil text has no lines, whereas an empty text has one empty line.
  package static func lines(from old: Data?, to new: Data?) -> [Line] {
    let old = split(old)
    let new = split(new)
    // Fast path for the most common changes, which create or delete a key or replace its only line.
    if old.isEmpty || new.isEmpty || (old.count == 1 && new.count == 1 && old != new) {
      return old.map(Line.removed) + new.map(Line.added)
    }
    let head = zip(old, new).prefix { $0 == $1 }.count
    let tail = zip(old[head...].reversed(), new[head...].reversed()).prefix { $0 == $1 }.count
    let oldMiddle = old[head..<(old.count - tail)]
    let newMiddle = new[head..<(new.count - tail)]
    // Count the edits first, because the standard library's comparison takes their square in time, and can't be stopped.
    let editCount = editCount(from: oldMiddle, to: newMiddle)
    let haveNothingInCommon = editCount == oldMiddle.count + newMiddle.count
    // One short text is compared with a much longer one, even if that takes seconds.
    let editsMax = oldMiddle.count * newMiddle.count <= 4_000_000 ? 50_000 : 5000
    let isCompared = !haveNothingInCommon && (editCount ?? .max) <= editsMax
    var all: [Line] = []
    all.reserveCapacity(old.count + newMiddle.count + 1)
    all += old[..<head].lazy.map(Line.kept)
    if isCompared {
      all += merged(Array(oldMiddle), Array(newMiddle))
    } else {
      all += oldMiddle.lazy.map(Line.removed)
      all += newMiddle.lazy.map(Line.added)
    }
    all += old[(old.count - tail)...].lazy.map(Line.kept)
    shorten(&all)
    if !isCompared, !haveNothingInCommon { all.insert(.notCompared, at: 0) }
    return all
  }

  /// The values as `get` lays them out for a person, so that only the changed fields differ, or as stored if `decodes`
  /// is false. Long JSON is laid out only if both sides are long JSON; otherwise every line would differ.
  package static func comparable(_ old: Data?, _ new: Data?, decodes: Bool) -> (Data?, Data?) {
    guard decodes else { return (old, new) }
    let oldObject = old.flatMap(KubernetesObject.init)
    let newObject = new.flatMap(KubernetesObject.init)
    if oldObject == nil, newObject == nil, let oldJSON = old.flatMap(PrettyJSON.layOut),
      let newJSON = new.flatMap(PrettyJSON.layOut), oldJSON != newJSON
    {
      return (Data(oldJSON.utf8), Data(newJSON.utf8))
    }
    // Different values must never look equal, so try a more exact form if the first one hides the change.
    for isExact in [false, true] {
      let oldText = decoded(old, object: oldObject, isExact: isExact)
      let newText = decoded(new, object: newObject, isExact: isExact)
      if oldText != newText || old == new { return (oldText, newText) }
    }
    return (old, new)
  }

  /// YAML for a Kubernetes object, or a description of an encrypted value. `isExact` adds managed fields or ciphertext.
  private static func decoded(_ value: Data?, object: KubernetesObject?, isExact: Bool) -> Data? {
    if let object { return Data(object.yaml(showsManagedFields: isExact).dropLast()) }  // Without the final newline.
    guard let value, EncryptedValue(value) != nil else { return value }
    let description = readable(value)
    return isExact ? Data("\(description)\n".utf8) + value : Data(description.utf8)
  }

  private static func split(_ text: Data?) -> [Data] {
    guard let text else { return [] }
    let newline = UInt8(ascii: "\n")
    guard text.withUnsafeBytes({ $0.contains(newline) }) else { return [text] }
    return text.withUnsafeBytes { bytes in
      var lines: [Data] = []
      lines.reserveCapacity(bytes.count { $0 == newline } + 1)
      var start = 0
      for end in 0...bytes.count where end == bytes.count || bytes[end] == newline {
        lines.append(Data(bytes[start..<end]))
        start = end + 1
      }
      return lines
    }
  }

  /// All lines of both texts in one list, each marked as removed, added or kept.
  private static func merged(_ old: [Data], _ new: [Data]) -> [Line] {
    var removed = Set<Int>()
    var added = Set<Int>()
    for change in new.difference(from: old) {
      switch change {
      case .remove(let offset, _, _): removed.insert(offset)
      case .insert(let offset, _, _): added.insert(offset)
      }
    }
    var lines: [Line] = []
    var oldIndex = 0
    var newIndex = 0
    while oldIndex < old.count || newIndex < new.count {
      if removed.contains(oldIndex) {
        lines.append(.removed(old[oldIndex]))
        oldIndex += 1
      } else if added.contains(newIndex) {
        lines.append(.added(new[newIndex]))
        newIndex += 1
      } else {
        lines.append(.kept(old[oldIndex]))
        oldIndex += 1
        newIndex += 1
      }
    }
    return lines
  }

  /// Omits lines that are far from every change. It works in place, because a value may have a million lines.
  private static func shorten(_ lines: inout [Line]) {
    var isShown = [Bool](repeating: false, count: lines.count)
    for index in lines.indices {
      if case .kept = lines[index] { continue }
      for near in max(0, index - context)...min(lines.count - 1, index + context) { isShown[near] = true }
    }
    var shownCount = 0
    var oldNumber = 1
    var newNumber = 1
    for index in lines.indices {
      let line = lines[index]
      if isShown[index] {
        if index > 0, !isShown[index - 1] {
          lines[shownCount] = .skipped(toOld: oldNumber, toNew: newNumber)
          shownCount += 1
        }
        lines[shownCount] = line
        shownCount += 1
      }
      switch line {
      case .removed: oldNumber += 1
      case .added: newNumber += 1
      default:
        oldNumber += 1
        newNumber += 1
      }
    }
    lines.removeLast(lines.count - shownCount)
  }
}
