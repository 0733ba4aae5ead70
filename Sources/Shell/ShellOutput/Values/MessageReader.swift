import Essentials
import EtcdAPI
import ProtobufWire
import ShellLanguage

/// Reads protobuf messages of known types into trees with named fields.
public struct MessageReader: Sendable {
  let schema: MessageSchema

  public init(schema: MessageSchema) { self.schema = schema }

  /// The message with one line for each field; empty if the bytes aren't a message.
  public func text(of wire: [UInt8], as type: String) -> String { tree(wire[...], as: type)?.text ?? "" }

  /// Decodes a message, or returns nil. Fields missing from the schema are named by their numbers and come last.
  func tree(_ wire: ArraySlice<UInt8>, as type: String, depth: Int = 0) -> FieldTree? {
    guard depth < FieldTree.maximumDepth, let message = ProtobufFields(wire) else { return nil }
    let known = schema.messages[type] ?? []
    let fields = known.compactMap { field -> FieldTree.Field? in
      let values = field.values(in: message)
      return values.isEmpty ? nil : FieldTree.Field(field.name, tree(values, of: field, depth))
    }
    let unknown = message.fields.filter { found in !known.contains { $0.number == found.number } }
    return .fields(fields + FieldTree.numbered(unknown, depth: depth))
  }

  private func tree(_ values: [ProtobufFields.Value], of field: MessageSchema.Field, _ depth: Int) -> FieldTree {
    if !field.isRepeated { return tree(values.last!, field.kind, depth) }  // In protobuf, the last value wins.
    return .list(values.map { tree($0, field.kind, depth) })
  }

  private func tree(_ value: ProtobufFields.Value, _ kind: MessageSchema.Kind, _ depth: Int) -> FieldTree {
    switch (kind, value) {
    case (.message(let type), .bytes(let wire)):
      tree(wire, as: type, depth: depth + 1) ?? .text(Quoting.pastable(Data(wire)))
    case (_, .bytes(let bytes)): .text(Quoting.pastable(Data(bytes), keepsLines: true))
    case (.bool, .number(let number)): .text(number == 0 ? "false" : "true")
    case (.enumeration(let name), .number(let number)):
      .text(schema.enumerations[name]?[Int(truncatingIfNeeded: number)] ?? "\(number)")
    case (.int64, .number(let number)): .text("\(Int64(bitPattern: number))")
    case (_, .number(let number)), (_, .fixed(let number, _)): .text("\(number)")
    }
  }
}
