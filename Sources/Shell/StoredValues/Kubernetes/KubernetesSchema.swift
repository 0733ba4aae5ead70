import Synchronization

/// The fields of Kubernetes' objects: their numbers in protobuf, and their form in JSON.
///
/// It is parsed from `kubernetesFieldList`, whose lines look like this:
///
///     core.v1.Container                   starts a message
///     1 name string                       a field's number, name and type
///     2 image string omitempty            JSON leaves out the zero value, which protobuf writes
///     6 ports core.v1.ContainerPort list  repeated; other shapes are `map`, and `inline` (flattened in JSON)
///     2 rules rbac.v1.PolicyRule list null   JSON has null if protobuf has nothing
enum KubernetesSchema {
  /// A field's type, resolved once so that decoding compares no names.
  enum ValueType {
    case bool, int32, int64, string, bytes
    case special(SpecialForm)
    /// With its index in ``messages``.
    case message(Int)
  }

  /// The properties of a field that the decoder's inner loop reads. They contain no references, so copying is cheap.
  struct Layout {
    enum Shape { case single, list, map, inline }

    let number: Int
    let valueType: ValueType
    let shape: Shape
    let omitsZero: Bool
    let isNullIfMissing: Bool
    let isManagedFields: Bool
  }

  struct Field {
    private static let shapes: [String?: Layout.Shape] = ["list": .list, "map": .map, "inline": .inline]

    let name: String
    private(set) var key: [UInt8]  // The name as bytes.
    let type: String
    let layout: Layout

    fileprivate init?(_ line: ArraySlice<UInt8>) {
      let words = line.split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
      guard let number = Int(words[0]) else { return nil }
      let marks = words.dropFirst(3)  // The shape, `omitempty` and `null`.
      name = words[1]
      key = Array(name.utf8)
      type = words[2]
      layout = Layout(
        number: number, valueType: KubernetesSchema.valueType(type), shape: Self.shapes[marks.first] ?? .single,
        omitsZero: marks.contains("omitempty"), isNullIfMissing: marks.contains("null"),
        isManagedFields: name == "managedFields")
    }

    fileprivate var withUnsharedKey: Field {
      var copy = self
      copy.key = Array(name.utf8)  // The same bytes in a new buffer; see `withUnsharedMessages`.
      return copy
    }
  }

  /// The message to use for an unknown kind. It decodes only the metadata, with which every stored object begins.
  static let unknownKind = "meta.v1.PartialObjectMetadata"

  static func fields(of type: String) -> [Field] { messages[index(of: type)] }

  static func index(of type: String) -> Int { indices[type] ?? 0 }

  /// The message name for a kind: `rbac.v1.Role` in `rbac.authorization.k8s.io/v1`, and `core.v1.Pod` in `v1`.
  static func type(version: String, kind: String) -> String {
    let parts = version.split(separator: "/")
    let group = parts.count == 2 ? parts[0] : "core"
    let type = "\(group.prefix { $0 != "." }).\(parts.last ?? "").\(kind)"
    let isBuiltIn = !group.contains(".") || group.hasSuffix(".k8s.io")
    return isBuiltIn && !fields(of: type).isEmpty ? type : unknownKind
  }

  /// The fields of each message, in the order of their numbers. Index 0 is an empty message, used for unknown types.
  static let messages: [[Field]] = lines.reduce(into: [[]]) { messages, line in
    if let field = Field(line) { messages[messages.count - 1].append(field) } else { messages.append([]) }
  }

  private static let unusedCopies = Mutex([messages])

  /// Calls `body` with a copy of ``messages`` that no other thread uses, to avoid contention on the reference counts of
  /// the field names.
  static func withUnsharedMessages<Result>(_ body: ([[Field]]) -> Result) -> Result {
    let own = unusedCopies.withLock { $0.popLast() } ?? messages.map { $0.map(\.withUnsharedKey) }
    defer { unusedCopies.withLock { $0.append(own) } }
    return body(own)
  }

  private static let lines = Array(kubernetesFieldList.utf8).split(separator: UInt8(ascii: "\n"))
  private static let headings = lines.filter { !$0.contains(UInt8(ascii: " ")) }  // The messages' names.
  private static let indices = Dictionary(
    uniqueKeysWithValues: zip(headings.map { String(decoding: $0, as: UTF8.self) }, 1...))

  private static func valueType(_ name: String) -> ValueType {
    switch name {
    case "bool": .bool
    case "int32": .int32
    case "int64": .int64
    case "string": .string
    case "bytes": .bytes
    default: SpecialForm(name).map(ValueType.special) ?? .message(index(of: name))
    }
  }
}
