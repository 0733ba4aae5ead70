/// The fields of Kubernetes' objects: their numbers in protobuf, and their form in JSON.
///
///     core.v1.Container                   a message
///     1 name string                       number, name, type
///     2 image string omitempty            JSON leaves out the zero value, which protobuf writes
///     6 ports core.v1.ContainerPort list  or `map`; `inline` if the fields of its message stand in its place
///     2 rules rbac.v1.PolicyRule list null   JSON has null if protobuf has nothing
enum KubernetesSchema {
  struct Field {
    enum Shape: String { case single, list, map, inline }

    let number: Int
    let name: String
    let type: String
    let shape: Shape
    let omitsZero: Bool
    let isNullIfMissing: Bool
  }

  /// Every stored object begins with its metadata, so this much is known of any kind.
  static let unknownKind = "meta.v1.PartialObjectMetadata"

  static func fields(of type: String) -> [Field] { messages[type] ?? [] }

  /// `rbac.authorization.k8s.io/v1` is the package rbac.v1, and `v1` is core.v1.
  static func type(version: String, kind: String) -> String {
    let parts = version.split(separator: "/")
    let group = parts.count == 2 ? parts[0] : "core"
    let type = "\(group.prefix { $0 != "." }).\(parts.last ?? "").\(kind)"
    let isBuiltIn = !group.contains(".") || group.hasSuffix(".k8s.io")
    return isBuiltIn && messages[type] != nil ? type : unknownKind
  }

  private static let messages: [String: [Field]] = {
    var messages: [String: [Field]] = [:]
    var heading = ""
    for line in Array(kubernetesFieldList.utf8).split(separator: UInt8(ascii: "\n")) {
      let words = line.split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
      guard let number = Int(words[0]) else {
        heading = words[0]
        continue
      }
      let marks = words.dropFirst(3)
      messages[heading, default: []].append(
        Field(
          number: number, name: words[1], type: words[2], shape: marks.first.flatMap(Field.Shape.init) ?? .single,
          omitsZero: marks.contains("omitempty"), isNullIfMissing: marks.contains("null")))
    }
    return messages
  }()
}
