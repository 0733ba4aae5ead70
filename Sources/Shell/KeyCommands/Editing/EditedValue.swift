import Documents
import Essentials
import ShellLanguage
import ShellOutput
import StoredValues

/// Converts a stored value to the text for the editor, and the edited text back to a value.
struct EditedValue {
  private enum Form {
    case kubernetes(KubernetesObject)
    /// JSON. If it was stored on one line, the payload is the spacing to restore after editing.
    case json(PrettyJSON.Spacing?)
    case yaml, protobuf, other
  }

  let text: Data
  private let stored: Data
  private let form: Form

  /// - Parameter decodes: whether to reformat and validate JSON and YAML. False in scripts, which expect stored bytes.
  init(_ stored: Data, of key: Word, decodes: Bool) throws(ShellError) {
    self.stored = stored
    let fragile = FragileForm(of: stored)  // Nil unless the value has a format that an edit could easily break.
    if let object = KubernetesObject(stored), decodes || !object.isJSON {
      form = .kubernetes(object)
      text = Data(object.yaml())
    } else if fragile == .kubernetes {
      let problem =
        EncryptedValue(stored).map { "is \($0.description)" }
        ?? "holds a Kubernetes object in a form that cannot be read here"
      throw ShellError(
        "\(key.shown) \(problem)", remedy: "use kubectl to change this object", status: ExitStatus.unsupported, at: key)
    } else if fragile == .json, decodes {
      let isMultiline = stored.dropLast().contains(.newline)  // A trailing newline doesn't count.
      let indented = isMultiline ? nil : PrettyJSON.text(of: stored, spacing: .lines)
      let spacing = Self.closestSpacing(to: stored)
      form = .json(indented == nil ? nil : spacing)
      text = indented.map { Data($0.utf8) } ?? stored
    } else if decodes, case .yaml = StructuredValue(stored) {
      form = .yaml
      text = stored
    } else {
      form = fragile == .protobuf ? .protobuf : .other
      text = stored
    }
  }

  /// The JSON spacing that best reproduces the length of the stored value.
  private static func closestSpacing(to stored: Data) -> PrettyJSON.Spacing? {
    let storedLength = stored.count { $0 != .newline }
    var best: (spacing: PrettyJSON.Spacing, distance: Int)?
    for spacing in [PrettyJSON.Spacing.none, .afterPunctuation, .insideBrackets] where best?.distance != 0 {
      let distance = abs((PrettyJSON.text(of: stored, spacing: spacing)?.utf8.count ?? 0) - storedLength)
      if distance < best?.distance ?? .max { best = (spacing, distance) }
    }
    return best?.spacing
  }

  /// The file extension that tells an editor the language.
  var suffix: String {
    switch form {
    case .kubernetes, .yaml: ".yaml"
    case .json: ".json"
    case .protobuf, .other: ""
    }
  }

  var isSingleLineJSON: Bool { if case .json(_?) = form { true } else { false } }

  /// True if the editor's text could be stored with `put`. A Kubernetes object has to be encoded again first.
  var isTextStorable: Bool { if case .kubernetes = form { false } else { true } }

  /// Validates the edited text, and returns the value to store: the old value if the data is unchanged.
  func value(afterEdit edited: Data) throws(Document.Flaw) -> Data {
    if edited == text { return stored }
    switch form {
    case .kubernetes(let object): return try object.value(afterEdit: edited) ?? stored
    case .json(let spacing):
      _ = try Document(json: Array(edited))
      guard let spacing, let line = PrettyJSON.text(of: edited, spacing: spacing) else { return edited }
      if let oldLine = PrettyJSON.text(of: stored, spacing: spacing), oldLine.utf8.elementsEqual(line.utf8) {
        return stored
      }
      return Data(line.utf8) + (stored.last == .newline ? [.newline] : [])
    case .yaml: _ = try Document.all(inYAML: Array(edited))
    case .protobuf where FragileForm(of: edited) != .protobuf:
      throw Document.Flaw("the value was a protobuf message, but isn't one after this change")
    case .protobuf, .other: break
    }
    return edited
  }
}

extension UInt8 {
  fileprivate static let newline = UInt8(ascii: "\n")
}
