import Essentials
import EtcdAPI
import ShellLanguage
import ShellOutput
import StoredValues
import SystemShell

// Adapts output to the first program of a pipeline. JSON tools get Kubernetes objects as JSON, and get no key lines. At
// the prompt, text tools get such objects as YAML. Other programs may copy a value, so they get the stored bytes.
extension Invocation {
  private enum PipeReader { case json, text }

  private static let pagers: Set = ["less", "more", "bat"]
  private static let textTools = pagers.union(SystemLine.jsonTools).union([
    "grep", "egrep", "rg", "head", "tail", "sed", "awk", "cut", "sort", "uniq",
  ])

  private var pipeReader: PipeReader? {
    guard let pipeline, !isHex else { return nil }
    if pipeline.readsJSON { return .json }
    guard let words = typedPipeline?.firstWords, let program = words.first else { return nil }
    // `head -c` needs the stored bytes.
    if ["head", "tail"].contains(program), words.contains(where: { $0.hasPrefix("-c") }) { return nil }
    return Self.textTools.contains(program) ? .text : nil
  }

  /// Converts a Kubernetes object for the pipeline's first program. Returns nil if the value needs no conversion.
  package func pipedValue(_ value: Data) -> Data? {
    guard let pipeReader, session.settings.decodesValues, let object = KubernetesObject(value) else { return nil }
    if pipeReader == .text { return Data(object.yaml().dropLast()) }  // Without the final newline.
    return (try? object.document.sorted.json()).map { Data($0.utf8) }
  }

  /// True if the pipe's first program works on lines.
  package var feedsTextTool: Bool { pipeReader == .text && format == .simple }

  /// True if the pipe's first program would miss a last line that has no newline.
  package var feedsLineCounter: Bool {
    guard let pipeline else { return false }
    // With -d or -n, `read` takes no lines.
    let readsInLoop =
      pipeline.outline.tokens.first?.text == "while" && pipeline.firstWords.first == "read"
      && !pipeline.firstWords.contains { $0.hasPrefix("-") && $0.contains(where: "dnN".contains) }
    return readsInLoop || pipeline.firstWords == ["wc", "-l"]
  }

  package var feedsJSONTool: Bool { pipeReader == .json && format == .simple }

  package var feedsPager: Bool { typedPipeProgram.map(Self.pagers.contains) ?? false }

  /// The lines of a text as they are stored, because a search would miss escaped quotes. Other values take one line.
  package func searchableLines(of value: Data) -> [String] {
    let text = Quoting.pastable(value, keepsLines: true)
    guard text.utf8.elementsEqual(value), KubernetesObject(value) == nil else { return [singleLine(of: value)] }
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    if lines.count > 1, lines.last == "" { lines.removeLast() }
    return lines.map(String.init)
  }

  /// A value without line breaks.
  private func singleLine(of value: Data) -> String {
    let object = session.settings.decodesValues ? KubernetesObject(value) : nil
    return (try? object?.document.sorted.json()) ?? Quoting.pastable(value)
  }

  /// A whole event on one line: `PUT /app/port@7 = 8080`.
  package func pipedLine(of event: Event) -> String {
    let value = event.type == .put ? " = \(singleLine(of: event.kv.value))" : ""
    let previous = event.hasPrevKv ? " (was \(singleLine(of: event.prevKv.value)))" : ""
    return "\(event.type.name) \(Quoting.name(event.kv.key, at: event.kv.modRevision))\(value)\(previous)"
  }

  /// True if the jq filter after `-w json` names a field of a Kubernetes object, rather than of etcd's response.
  package func pipeSelectsFields(of kvs: [KeyValue], isOneKey: Bool) -> Bool {
    guard format == .json, pipeReader == .json, session.settings.decodesValues,
      let pipeline = pipeline?.outline.tokens.map(\.text).joined(separator: " "),
      !pipeline.contains("kvs")  // A filter that mentions `kvs` was written for etcd's response.
    else { return false }
    // A Kubernetes Event also has a `count` field. When a range is read, assume that the response's field is meant.
    let responseFields = isOneKey ? [] : ["header", "count", "more"]
    // Match `.status` and `$pod.status`, but not `pods.status`, which may be the name of a file.
    let allNames = pipeline.matches(of: /(?:^|\W|\$\w+)\.(?<field>\w+)/).map { String($0.field) }
    let names = allNames.filter { !responseFields.contains($0) }
    return kvs.contains { kv in
      KubernetesObject(kv.value)?.document.members?.contains { names.contains($0.name) } == true
    }
  }

  func adaptedToPipe(_ output: CommandOutput) -> CommandOutput {
    guard let pipeReader, format == .simple else { return output }
    func adapt(_ kv: inout KeyValue) { kv.value = pipedValue(kv.value) ?? kv.value }
    switch output {
    case .range(var response, let valueOnly, false):  // `false` is `keysOnly`.
      for index in response.kvs.indices { adapt(&response.kvs[index]) }
      return .range(response, valueOnly: valueOnly || pipeReader == .json)
    case .watch(var response, let linePrefix):
      for index in response.events.indices {
        adapt(&response.events[index].kv)
        if response.events[index].hasPrevKv { adapt(&response.events[index].prevKv) }
      }
      return .watch(response, prefix: linePrefix)
    default: return output
    }
  }
}

extension SystemLine {
  /// True if the first program parses its input as JSON, which `jq -R` doesn't.
  var readsJSON: Bool {
    guard let command = outline.commands.first(where: { !$0.isSubstituted }), Self.jsonTools.contains(command.name)
    else { return false }
    return !command.call.map(\.text).contains { word in
      word == "--raw-input" || (word.hasPrefix("-") && !word.hasPrefix("--") && word.contains("R"))
    }
  }
}
