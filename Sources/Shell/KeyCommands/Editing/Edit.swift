import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage
import ShellOutput

extension Command {
  package static let edit = Command(
    "edit", group: .keys, summary: "Edits a value in your editor", parameters: [Parameter("key", .key, .creates)],
    flags: [DryRun.described("show your changes without writing them")],
    details: """
      Opens the value in $VISUAL, $EDITOR or vi. When you save and quit, etch writes the new value and shows the
      changes. A missing key is created, and an existing key keeps its lease.

      At a terminal, single-line JSON is indented for editing and stored in its original compact form. If your edit
      makes a JSON, YAML or protobuf value invalid, nothing is written. In an interactive session, etch shows the
      error and lets you edit again.

      If another client changes the key while you are editing, nothing is overwritten. In an interactive session, etch
      offers to merge both changes.

      A Kubernetes object is edited as YAML, in the form that kubectl prints. You can add and remove fields, but etch
      checks only their types, so use kubectl instead whenever you can. Encrypted values cannot be edited.
      """,
    examples: ["put /app/port 8080", "edit /app/port"], effects: [.writesKeys, .runsPrograms]
  ) { invocation in
    var editing = try await Editing(invocation)
    var isDone = false
    while !isDone { isDone = try await editing.tryOnce() }
  }
}

/// The attempts to edit one key. The user's text stays in a temporary file until it has been written.
private struct Editing {
  private static let retryRemedy = "run `edit` again and copy your changes from the saved file"

  private let invocation: Invocation
  private let key: Data
  private var old: KeyValue?
  private var revision: Int64
  private var value: EditedValue
  private var file: EditedFile
  private var isMerged = false  // True after a merge with another client's change, which may leave conflict markers.
  private var mergedText: Data?  // The result of that merge, until the editor has shown it.

  private var unsavedNote: String { "nothing was written; your text is in \(file.path)" }

  init(_ invocation: Invocation) async throws {
    self.invocation = invocation
    key = invocation.words[0].data
    (old, revision) = try await invocation.etcd.pair(key)
    value = try invocation.editableValue(old)
    file = try EditedFile(value.text, of: key.ensuringSuffix(value.suffix))
  }

  /// Runs the editor, and validates and writes the result. Returns false if the user wants to edit again.
  mutating func tryOnce() async throws -> Bool {
    let status = try await invocation.runInSystemShell(invocation.session.variables.editor, file.path)
    let text = try file.read()
    guard status == 0 else {
      if text == value.text { file.remove() }
      throw ShellError(
        "the editor exited with status \(status), so nothing was written",
        cause: text == value.text ? nil : "your text is in \(file.path)")
    }
    let new: Data
    do throws(Document.Flaw) {
      if isMerged, let line = LineMerge.firstMarkerLine(in: text) {
        throw Document.Flaw(
          "unresolved merge conflict: keep one of the two versions and remove the conflict markers",
          at: .init(line: line, column: 1))
      }
      new = try value.value(afterEdit: text)
    } catch {
      try await offerAnotherTry(after: error, in: text)
      return false
    }
    guard new != old?.value ?? Data() else {
      file.remove()
      invocation.console.writeErrorLine("nothing was changed")
      return true
    }
    // The merged text is already in the file, so quitting without saving looks the same as saving it.
    if mergedText.take() == text {
      try await invocation.confirm(Question("write the merged value?"), otherwise: unsavedNote)
    }
    return try await write(new, from: text)
  }

  private mutating func write(_ new: Data, from text: Data) async throws -> Bool {
    let change = KeyChange(key: key, old: old, new: KeyValue(key, new, lease: old?.lease ?? 0))
    if invocation[DryRun.flag] {
      let plan = Plan(invocation: invocation) { [invocation, revision] in
        Differences(invocation).show($0, between: (revision, revision + 1))
      }
      try await plan.showDryRun(of: ChangeSet { try await $0(.guarded(change)) })
      invocation.console.writeErrorLine("your text is in \(file.path)")
      return true
    }
    // Ask first, because the user may have emptied the file to cancel the edit, as one does in git.
    if new.allSatisfy(" \n".utf8.contains) {
      try await invocation.confirm("the edited value is empty; write it anyway?")
    }
    try await invocation.confirmIfHarmful(new, at: key, otherwise: unsavedNote)
    let request = PutRequest.with {
      $0.key = key
      $0.value = new
      $0.ignoreLease = old != nil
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
      if invocation.showsDiffs, value.isSingleLineJSON {
        invocation.show(change, after: change.kind.sign + invocation.label(ofKey: key), before: "")
      } else {
        Differences(invocation).show(change, between: (revision, response.header.revision))
      }
      return true
    case .refused(let current, let currentRevision):
      try await offerMerge(of: text, with: current)
      old = current
      revision = currentRevision
      return false
    }
  }

  private func offerAnotherTry(after flaw: Document.Flaw, in text: Data) async throws {
    let place = flaw.place.map { "line \($0.line): " } ?? ""
    let message = place + flaw.text.escapingControls
    guard invocation.asksForConfirmation else {
      var error = ShellError(
        place + flaw.textWithoutContent.escapingControls, cause: unsavedNote, remedy: Self.retryRemedy)
      error.otherWordings = [message]
      if value.isTextStorable {
        error.remedy = "to store the edited text without validation, use `put`"
        let put = invocation.suggestion(old == nil ? "put" : "put --ignore-lease", keys: [key])
        error.commands = ["\(put) < \(file.path)"]
      }
      throw error
    }
    try await confirmRetry(Question("edit again?", facts: [message] + (flaw.place?.excerpt(of: text) ?? [])))
  }

  private mutating func offerMerge(of text: Data, with current: KeyValue?) async throws {
    let message =
      current.map { "the key was changed in the meantime, in revision \($0.modRevision)" }
      ?? "the key was deleted in the meantime"
    guard invocation.asksForConfirmation else {
      throw ShellError(message, cause: unsavedNote, remedy: Self.retryRemedy)
    }
    guard let current else {
      var facts = [message]
      if let old, old.lease != 0 { facts.append("if you recreate the key, it has no lease and will no longer expire") }
      return try await confirmRetry(Question("edit again and recreate the key?", facts: facts))
    }
    let facts = invocation.lines(of: KeyChange(key: key, old: old, new: current), after: message + ":")
    try await confirmRetry(Question("merge your changes with the key's current value and edit again?", facts: facts))
    do {
      let theirs = try invocation.editableValue(current)
      let merged = try EditedFile(
        LineMerge.merged(text, theirs.text, from: value.text), of: key.ensuringSuffix(theirs.suffix))
      file.remove()
      value = theirs
      file = merged
      isMerged = true
      mergedText = try merged.read()
    } catch {
      throw invocation.failure(error, leaving: unsavedNote)
    }
  }

  private func confirmRetry(_ question: Question) async throws {
    var question = question
    question.isYesByDefault = true
    do {
      try await invocation.confirm(question, otherwise: unsavedNote)
    } catch let error as CancellationError {
      invocation.console.writeErrorLine(unsavedNote)
      throw error
    }
  }
}

extension Invocation {
  fileprivate func editableValue(_ kv: KeyValue?) throws(ShellError) -> EditedValue {
    try EditedValue(kv?.value ?? Data(), of: words[0], decodes: decodesValues)
  }
}

extension Data {
  fileprivate func ensuringSuffix(_ suffix: String) -> Data {
    self.suffix(suffix.utf8.count).elementsEqual(suffix.utf8) ? self : self + suffix.utf8
  }
}

extension Document.Place {
  /// The error's line with a `^` below its column, after the previous line, which often has a comma mistake.
  fileprivate func excerpt(of text: Data) -> [String] {
    let lines = text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).prefix(line).suffix(2)
      .map { String(decoding: $0, as: UTF8.self).replacing("\t", with: " ") }
    let skipped = Swift.max(0, column - 60)  // Scrolls long lines, so that the error's column stays visible.
    let before = String((lines.last ?? "").prefix(column - 1).dropFirst(skipped)).escapingControls
    return lines.map { "  " + String($0.dropFirst(skipped)).escapingControls.truncated(to: 76) }
      + [String(repeating: " ", count: 2 + before.columnCount) + "^"]
  }
}
