import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput
import StoredValues

extension Command {
  package static let edit = Command(
    "edit", group: .keys, summary: "Edits a value in your editor", parameters: [Parameter("key", .key)],
    details: """
      Opens $VISUAL, $EDITOR or vi. Shows the changes, and writes them unless the key was changed in the meantime.
      Creates a missing key, and keeps the key's lease. Refuses changes that make a protobuf message unreadable.

      A Kubernetes object is edited as kubectl prints it, and fields can be added and removed. Only their types are
      checked, so kubectl is the better way while the API server accepts the change. Encrypted values are refused.
      """,
    examples: ["put /app/port 8080", "edit /app/port"], effects: [.writesKeys, .runsPrograms]
  ) { invocation in
    let key = Data(invocation.words[0].bytes)
    let (old, revision) = try await invocation.etcd.pair(key)
    let object = try old.flatMap {
      try editedObject(in: $0.value, of: invocation.words[0], decodes: invocation.decodesValues)
    }
    let form = object == nil ? old.flatMap { FragileForm(of: $0.value) } : nil
    let shown = object.map { Data($0.yaml()) } ?? old?.value ?? Data()
    let file = try EditedFile(shown, of: key)
    let status = try await invocation.runInSystemShell(EditedFile.editor, file.path)
    guard status == 0 else {
      file.remove()
      throw ShellError("the editor exited with status \(status), so nothing was written")
    }
    let text = try file.read()
    var changed = text == shown ? nil : text
    if let object, changed != nil {
      do throws(Document.Flaw) {
        changed = try object.value(afterEdit: text)
      } catch {
        throw ShellError(
          (error.place.map { "line \($0.line): " } ?? "") + error.text.escapingControls,
          cause: "nothing was written; your text is in \(file.path)",
          remedy: "edit it again, and copy your text from that file")
      }
    }
    guard let value = changed else {
      file.remove()
      return invocation.console.writeErrorLine("nothing was changed")
    }
    let isBroken = form != nil && FragileForm(of: value) != form
    if isBroken, form == .protobuf {
      throw ShellError(
        "the value was a protobuf message, but isn't one after this change",
        cause: "nothing was written; your text is in \(file.path)",
        remedy: "let the program that owns the key change it; `put` writes any value")
    }
    if isBroken, try await !invocation.isConfirmed("the value was valid JSON, and is not any more. write it?") {
      return invocation.console.writeErrorLine("nothing was written; your text is in \(file.path)")
    }
    let change = KeyChange(key: key, old: old, new: KeyValue(key, value, lease: old?.lease ?? 0))
    if invocation[DryRun.flag] {
      let plan = Plan(invocation: invocation) { Differences(invocation).show($0, between: (revision, revision + 1)) }
      try await plan.rehearses(ChangeSet { try await $0(.guarded(change)) })
      return invocation.console.writeErrorLine("your text is in \(file.path)")
    }
    let request = PutRequest.with {
      ($0.key, $0.value, $0.ignoreLease) = (key, value, old != nil)
    }
    let outcome: WriteOutcome<PutResponse>
    do {
      outcome = try await invocation.etcd.put(request, when: .modified(old?.modRevision ?? 0))
    } catch {
      throw invocation.failure(error, leaving: "your text is in \(file.path)")
    }
    switch outcome {
    case .done(let response):
      file.remove()
      Differences(invocation).show(change, between: (revision, response.header.revision))
    case .refused(let current, let revision):
      throw ShellError(
        current == nil
          ? "the key was deleted in the meantime"
          : "the key was changed in the meantime, in revision \(current?.modRevision ?? revision)",
        cause: "nothing was written; your text is in \(file.path)",
        remedy: "edit it again, and copy your text from that file")
    }
  }
}

/// The Kubernetes object to edit as YAML; nil if the value is edited as it is stored.
private func editedObject(in value: Data, of key: Word, decodes: Bool) throws(ShellError) -> KubernetesObject? {
  if let object = KubernetesObject(value) { return object.isJSON && !decodes ? nil : object }
  guard FragileForm(of: value) == .kubernetes else { return nil }
  let what =
    EncryptedValue(value).map { "is \($0.description)" }
    ?? "holds a Kubernetes object in a form that cannot be read here"
  throw ShellError("\(key.shown) \(what)", remedy: "change it with kubectl", status: ExitStatus.badFeature, at: key)
}
