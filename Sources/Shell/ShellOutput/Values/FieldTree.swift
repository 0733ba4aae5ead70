/// A value with fields, laid out for reading like YAML.
///
///     metadata:
///       name: web
///       labels:
///         app: web
///     spec:
///       containers:
///       - name: main
///         image: nginx
indirect enum FieldTree: Sendable, Equatable {
  case text(String)
  case fields([Field])
  case list([FieldTree])

  struct Field: Sendable, Equatable {
    var name: String
    var value: FieldTree

    init(_ name: String, _ value: FieldTree) {
      self.name = name
      self.value = value
    }
  }

  var isEmpty: Bool {
    switch self {
    case .text(let text): text.isEmpty
    case .fields(let fields): fields.isEmpty
    case .list(let items): items.isEmpty
    }
  }

  /// The lines, without a newline after the last.
  var text: String { lines.joined(separator: "\n") }

  fileprivate var lines: [String] {
    switch self {
    case .text(let text): text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    case .fields(let fields): fields.flatMap(\.lines)
    case .list(let items):
      items.flatMap { item in
        let lines = item.isEmpty ? [item.placeholder] : item.lines
        return ["- " + lines[0]] + lines.dropFirst().map(indented)
      }
    }
  }

  fileprivate var placeholder: String {
    switch self {
    case .text: "\"\""
    case .fields: "{}"
    case .list: "[]"
    }
  }
}

extension FieldTree.Field {
  fileprivate var lines: [String] {
    if value.isEmpty { return ["\(name): \(value.placeholder)"] }
    switch value {
    case .text(let text):
      guard text.contains("\n") else { return ["\(name): \(text)"] }
      return ["\(name): |"] + value.lines.dropLast(text.hasSuffix("\n") ? 1 : 0).map(indented)
    case .fields: return ["\(name):"] + value.lines.map(indented)
    case .list: return ["\(name):"] + value.lines
    }
  }
}

private func indented(_ line: String) -> String { line.isEmpty ? line : "  " + line }
