import Documents
import Essentials
import EtcdAPI
import ShellCore
import ShellLanguage
import StoredValues

/// Converts Kubernetes objects to JSON for a `get … | jq` that was typed at the prompt, and to YAML for grep.
///
/// Other programs get the stored bytes, because they may copy the value or decode it themselves.
struct ObjectPipe {
  private static let jsonReaders: Set<Substring> = ["jq", "gojq", "jaq", "yq"]
  private static let textReaders: Set<Substring> = ["grep", "egrep", "rg"]

  private let invocation: Invocation
  private let request: RangeRequest
  private let pipeline: String
  private let readsText: Bool

  init?(_ invocation: Invocation, _ request: RangeRequest) {
    guard let pipeline = invocation.typedPipeline,
      let program = pipeline.split(whereSeparator: \.isWhitespace).first?.split(separator: "/").last,
      Self.jsonReaders.union(Self.textReaders).contains(program), invocation.session.settings.decodesValues,
      !invocation.isHex, !request.keysOnly
    else { return nil }
    self.invocation = invocation
    self.request = request
    self.pipeline = pipeline
    readsText = Self.textReaders.contains(program)
  }

  /// Writes one value per line.
  ///
  /// - Returns: false if the program should get the usual output instead.
  func write(_ pairs: [KeyValue]) throws(ShellError) -> Bool {
    guard wantsObjects(pairs) else { return false }
    for kv in pairs {
      if readsText {
        if !request.rangeEnd.isEmpty, !invocation[GetFlags.valueOnly] { invocation.console.writeLine(kv.key) }
        invocation.console.writeLine(KubernetesObject(kv.value).map { Data($0.yaml().dropLast()) } ?? kv.value)
        continue
      }
      do {
        let json = try KubernetesObject(kv.value)?.document.sorted.json()
        invocation.console.writeLine(json.map { Data($0.utf8) } ?? kv.value)
      } catch {
        throw ShellError("cannot convert \(Quoting.quoted(kv.key)) to JSON", cause: error.text, remedy: "use -w yaml")
      }
    }
    return true
  }

  private func wantsObjects(_ pairs: [KeyValue]) -> Bool {
    // All pages of a range must have the same form, so their values can't decide.
    guard request.rangeEnd.isEmpty else { return invocation.format == .simple && Registry.contains(request.key) }
    guard let fields = pairs.first.flatMap({ KubernetesObject($0.value) })?.document.members else { return false }
    guard invocation.format == .json, !readsText else { return invocation.format == .simple }
    // A filter written for etcdctl's response must keep working.
    return !pipeline.contains("kvs") && fields.contains { pipeline.contains(".\($0.name)") }
  }
}
