import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// Comparisons that the client has decided, on their keys at one revision.
struct Verdict {
  private let cases: [(comparison: Comparison, found: KeyValue?)]
  private let policy: SecretPolicy

  /// - Parameter revision: by default the session's.
  init(on comparisons: [Comparison], at revision: Int64? = nil, for invocation: Invocation) async throws {
    let requests = comparisons.map { $0.request(at: revision ?? invocation.viewpoint.revision) }
    cases = zip(comparisons, try await invocation.etcd.ranges(requests)).map { ($0, $0.subject(in: $1)) }
    policy = invocation.secretPolicy
  }

  var holds: Bool { cases.allSatisfy { $0.comparison.holds(for: $0.found) } }

  /// The conditions under which the keys are still as they were read.
  var conditions: [Compare] { cases.map { KeyChange(key: $0.comparison.compare.key, old: $0.found).condition } }

  /// Throws if the user probably meant another comparison, which has another result: without the quotes around the
  /// value, or of numbers that sort differently as bytes.
  ///
  /// - Parameter needsNumbers: true if a branch depends on the result, so that other text must not count as false.
  func checkMeaning(needsNumbers: Bool) throws(ShellError) {
    for (comparison, found) in cases {
      var text: String { comparison.text(under: policy) }  // It examines the value, so only an error asks for it.
      if needsNumbers, comparison.lacksNumber(in: found) {
        throw ShellError("\(text) needs a number", cause: comparison.fact(about: found, under: policy))
      }
      if comparison.differsOnlyByQuotes(from: found) {
        throw .badArguments(
          "\(text) compares the quotes too, and the stored value differs only by them",
          remedy: #"remove the quotes; to compare them, write `value("KEY") = "\"TEXT\""`"#)
      }
      guard comparison.misordersNumbers(in: found) else { continue }
      throw .badArguments(
        "\(text) compares bytes, which sort these numbers in another order",
        remedy: "use `number(KEY)` to compare numbers; to compare bytes, use etcdctl's form, as in `txn <<EOF`")
    }
  }

  /// The error for the first comparison that doesn't hold; nil if all do.
  ///
  /// - Parameter words: the place of each comparison.
  func failure(_ head: String, at words: [Word?]? = nil) -> ShellError? {
    guard let index = cases.firstIndex(where: { !$0.comparison.holds(for: $0.found) }) else { return nil }
    let (comparison, found) = cases[index]
    let remark = comparison.misordersNumbers(in: found) ? ", and is compared as bytes" : ""
    return comparison.failure(
      head, cause: comparison.fact(about: found, under: policy) + remark, under: policy, at: words?[index])
  }
}
