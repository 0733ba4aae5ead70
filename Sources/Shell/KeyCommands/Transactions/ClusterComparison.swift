import EtcdAPI
import ShellCore
import ShellLanguage

/// A comparison of `assert` that is about the cluster instead of a key: `cluster(revision) > 3`.
struct ClusterComparison {
  private enum Property: String { case id, revision, health }

  private let property: Property
  private let result: Compare.CompareResult
  private let expected: String

  /// Returns nil unless the words begin with `cluster(`.
  init?(_ words: ArraySlice<Word>) throws(ShellError) {
    guard let first = words.first, first.bytes.starts(with: "cluster(".utf8) else { return nil }
    let typed = try TypedComparison(words)
    // Parsed like value(KEY), with the property as KEY.
    let compare = try Comparison.compare(typed, target: "value", sign: typed.sign, at: first)
    result = compare.result
    expected = String(decoding: typed.unquotedValue ?? typed.value, as: UTF8.self)  // No property has quotes.
    // A revision needs a number. The other properties can be compared only for equality.
    guard let property = Property(rawValue: String(decoding: compare.key, as: UTF8.self)),
      property == .revision ? Int64(expected) != nil : [.equal, .notEqual].contains(result)
    else {
      throw .badArguments(
        "malformed comparison: \(words.map(\.shown).joined(separator: " "))",
        remedy: "use `cluster(id) = HEX`, `cluster(revision) > NUMBER` or `cluster(health) = healthy`", at: words.first)
    }
    self.property = property
  }

  /// Describes the actual value, such as "cluster(revision) is 2"; nil if the comparison holds.
  func contradiction(for invocation: Invocation) async throws(EtcdError) -> String? {
    let actual: String
    var reason = ""
    do throws(EtcdError) {
      switch property {
      case .id: actual = memberText(try await invocation.etcd.memberList(MemberListRequest()).header.clusterID)
      case .revision: actual = String(try await invocation.etcd.currentRevision())
      case .health: (actual, reason) = await invocation.session.health(through: invocation.etcd)
      }
    } catch {
      throw error.isUnavailableOrTimeout
        ? error.explained(remedy: "use `status` to see why the cluster does not respond") : error
    }
    if holds(for: actual) { return nil }
    let fact = "cluster(\(property)) is \(actual)"
    return reason.isEmpty ? fact : "\(fact): \(reason)"
  }

  private func holds(for actual: String) -> Bool {
    switch result {
    case .less: (Int64(actual) ?? 0) < (Int64(expected) ?? 0)
    case .greater: (Int64(actual) ?? 0) > (Int64(expected) ?? 0)
    case .notEqual: actual != expected
    default: actual == expected
    }
  }
}
