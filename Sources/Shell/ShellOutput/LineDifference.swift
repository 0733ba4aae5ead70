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
  }

  /// The number of unchanged lines to show before and after a change.
  private static let context = 3
  /// Limits the quadratic comparison. Above it, all lines between the common head and tail count as changed.
  private static let pairsMax = 4_000_000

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
    var all = old[..<head].map(Line.kept)
    if oldMiddle.count * newMiddle.count <= pairsMax {
      all += merged(Array(oldMiddle), Array(newMiddle))
    } else {
      all += oldMiddle.map(Line.removed) + newMiddle.map(Line.added)
    }
    return shortened(all + old[(old.count - tail)...].map(Line.kept))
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
    return text.split(separator: newline, omittingEmptySubsequences: false).map { Data($0) }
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

  /// Omits lines that are far from every change.
  private static func shortened(_ lines: [Line]) -> [Line] {
    let changes = lines.indices.filter { if case .kept = lines[$0] { false } else { true } }
    var shown = Set<Int>()
    for index in changes { shown.formUnion(max(0, index - context)...min(lines.count - 1, index + context)) }
    var result: [Line] = []
    var oldNumber = 1
    var newNumber = 1
    var isSkipping = false
    for (index, line) in lines.enumerated() {
      if shown.contains(index) {
        if isSkipping { result.append(.skipped(toOld: oldNumber, toNew: newNumber)) }
        result.append(line)
      }
      isSkipping = !shown.contains(index)
      switch line {
      case .removed: oldNumber += 1
      case .added: newNumber += 1
      default:
        oldNumber += 1
        newNumber += 1
      }
    }
    return result
  }
}
