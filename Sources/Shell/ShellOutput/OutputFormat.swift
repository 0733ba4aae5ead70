import EtcdAPI

/// The output formats (`-w`). ``OutputWriter`` dispatches to the type that implements each of them.
///
/// The first five write the same bytes as etcdctl of the server's release; ``ndjson`` and ``yaml`` are etch's own.
public enum OutputFormat: String, CaseIterable, Sendable {
  case simple, fields, json, protobuf, table, ndjson, yaml

  /// Refuses the combinations that etcdctl refuses, with exit status 4.
  public func check(canWrite kind: CommandOutput.Kind) throws(UnsupportedFormat) {
    let isRefused =
      switch kind {
      case .any, .list, .memberList: false
      case .plain: self == .table
      case .leaseRevoke: self == .table || self == .protobuf
      case .memberChange, .users: self == .table || self == .fields
      case .endpoints: self == .protobuf
      case .records: self == .fields || self == .protobuf
      case .lines: self == .table || self == .fields || self == .protobuf || self == .yaml
      case .differences: self == .table || self == .fields || self == .protobuf
      }
    if isRefused { throw UnsupportedFormat(format: self) }
  }
}

/// This kind of output cannot be written in this format.
public struct UnsupportedFormat: Error, Equatable {
  let format: OutputFormat
  public var message: String { "\(format.rawValue) not supported as output format" }
}

/// The position of one page in the output of a paginated `get`. If there are several, the first must not be empty.
public struct RangePart: Sendable, Equatable {
  let isFirst: Bool
  let isLast: Bool

  public static let whole = RangePart(isFirst: true, isLast: true)

  public init(isFirst: Bool, isLast: Bool) {
    self.isFirst = isFirst
    self.isLast = isLast
  }
}

/// Writes output in the format that the user chose.
public struct OutputWriter: Sendable {
  var format: OutputFormat
  /// etcdctl's `--hex`: keys and values as `\x61\x62` in the simple format, and hexadecimal IDs in some others.
  var hex: Bool
  /// Set if the output is for a person: adds colours, alignment and escapes to the simple format.
  var terminal: TerminalStyle?
  /// The etcdctl release to imitate, where releases differ in their output.
  public var release: MinorVersion

  public init(
    format: OutputFormat = .simple, hex: Bool = false, terminal: TerminalStyle? = nil, release: MinorVersion = .etcd35
  ) {
    self.format = format
    self.hex = hex
    self.terminal = terminal
    self.release = release
  }

  /// True if the writer escapes control characters itself. Escaping its output again would destroy the colours.
  public var escapesControls: Bool { terminal != nil && format == .simple && !hex }

  /// True if releases of etcdctl write this output differently, so that the server's release has to be known.
  public func dependsOnRelease(_ output: CommandOutput) -> Bool {
    switch (format, output) {
    case (.simple, .memberAdd(let response)): response.member.isLearner  // 3.6 adds "as learner".
    case (.json, .watch): true  // 3.7 adds CancelReason.
    case (.fields, .memberList), (.fields, .alarm): true  // Their revision may be zero, which 3.6 omits.
    case (.fields, .watch(let response, _)): hex || response.header.revision == 0  // 3.6 differs in both cases.
    case (.fields, _): hex  // 3.6 applies --hex to IDs.
    case (.json, _): hex && (output.kind == .memberList || output.kind == .memberChange)
    default: false
    }
  }

  public func write(
    _ output: CommandOutput, part: RangePart = .whole, to out: inout ByteWriter
  ) throws(UnsupportedFormat) {
    try format.check(canWrite: output.kind)
    if part != .whole, case .range(let response, _, _) = output {
      switch format {
      case .fields: return FieldsForm(hex: hex, release: release).range(response, part, to: &out)
      case .json: return JSONForm().range(response, part, to: &out)
      case .protobuf: return ProtobufForm().range(response, part, to: &out)
      case .simple, .table, .ndjson, .yaml: break
      }
    }
    switch format {
    case .simple:
      if let terminal, !hex {
        TerminalForm(style: terminal, release: release).write(output, to: &out)
      } else {
        SimpleForm(hex: hex, release: release).write(output, to: &out)
      }
    case .fields: FieldsForm(hex: hex, release: release).write(output, to: &out)
    case .json: JSONForm(hex: hex, release: release).write(output, to: &out)
    case .protobuf: ProtobufForm().write(output, to: &out)
    case .table: TableForm(terminal: terminal).write(output, to: &out)
    case .ndjson: NDJSONForm().write(output, to: &out)
    case .yaml: YAMLForm().write(output, to: &out)
    }
  }
}
