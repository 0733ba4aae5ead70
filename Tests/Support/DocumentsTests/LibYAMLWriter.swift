import CYaml
import Foundation
import JSONSyntax

@testable import Documents

/// Passes a document to the emitter of libyaml, which defines the released text of `-w yaml`.
final class LibYAMLWriter {
  private let emitter = UnsafeMutablePointer<yaml_emitter_t>.allocate(capacity: 1)
  private var output: [UInt8] = []

  init() {
    yaml_emitter_initialize(emitter)
    yaml_emitter_set_unicode(emitter, 1)
    yaml_emitter_set_width(emitter, -1)
    yaml_emitter_set_output(
      emitter,
      { writer, bytes, count in
        Unmanaged<LibYAMLWriter>.fromOpaque(writer!).takeUnretainedValue().output += UnsafeBufferPointer(
          start: bytes, count: count)
        return 1
      }, Unmanaged.passUnretained(self).toOpaque())
  }

  deinit {
    yaml_emitter_delete(emitter)
    emitter.deallocate()
  }

  func text(of document: Document) -> [UInt8] {
    emit { yaml_stream_start_event_initialize($0, YAML_UTF8_ENCODING) }
    emit { yaml_document_start_event_initialize($0, nil, nil, nil, 1) }
    write(document)
    // The stream isn't ended: libyaml could add `...`, after which no more members may follow.
    emit { yaml_document_end_event_initialize($0, 1) }
    yaml_emitter_flush(emitter)
    return output
  }

  private func write(_ document: Document) {
    switch document.content {
    case .plain(let word): scalar(Array(word.utf8), YAML_PLAIN_SCALAR_STYLE)
    case .text(let bytes): write(text: bytes)
    case .list(let items):
      emit { yaml_sequence_start_event_initialize($0, nil, nil, 1, YAML_BLOCK_SEQUENCE_STYLE) }
      items.forEach(write)
      emit(yaml_sequence_end_event_initialize)
    case .map(let members):
      emit { yaml_mapping_start_event_initialize($0, nil, nil, 1, YAML_BLOCK_MAPPING_STYLE) }
      for member in members {
        write(text: member.key, isKey: true)
        write(member.value)
      }
      emit(yaml_mapping_end_event_initialize)
    }
  }

  private func write(text bytes: [UInt8], isKey: Bool = false) {
    guard let text = String(validating: bytes, as: UTF8.self) else {
      return scalar(Array(Data(bytes).base64EncodedString().utf8), YAML_PLAIN_SCALAR_STYLE, tag: "binary")
    }
    // Editors and other readers disagree on these line breaks, and on a tab or blank lines at the edges of a block.
    let needsEscapes =
      text.unicodeScalars.contains { $0 == "\u{85}" || $0 == "\u{2028}" || $0 == "\u{2029}" }
      || bytes.first == 0x09 || bytes.first == 0x0a || bytes.suffix(2) == [0x0a, 0x0a]
    if needsEscapes || Self.looksLikeOtherType(text) { return scalar(bytes, YAML_DOUBLE_QUOTED_SCALAR_STYLE) }
    let hasInvisibleEdge = text.unicodeScalars.first == "\u{a0}" || text.unicodeScalars.last == "\u{a0}"
    if isKey, hasInvisibleEdge, !bytes.contains(0x0a) { return scalar(bytes, YAML_DOUBLE_QUOTED_SCALAR_STYLE) }
    scalar(bytes, bytes.contains(0x0a) ? YAML_LITERAL_SCALAR_STYLE : YAML_PLAIN_SCALAR_STYLE)
  }

  /// Other readers also know dates (2024-01-02), numbers to the base of 60 (12:30) and larger numbers.
  private static func looksLikeOtherType(_ text: String) -> Bool {
    if Document.Meaning(of: text) != .text || text == "<<" || text == "=" { return true }
    let bytes = text.utf8.dropFirst(text.hasPrefix("-") || text.hasPrefix("+") ? 1 : 0)
    let isDate = bytes.prefix(4).allSatisfy(\.isDigit) && bytes.dropFirst(4).first == UInt8(ascii: "-")
    let isBase60 = bytes.contains(UInt8(ascii: ":")) && bytes.allSatisfy { $0.isDigit || ":._".utf8.contains($0) }
    return isDate || isBase60 || bytes.starts(with: "0x".utf8)
  }

  /// libyaml adds quotes if the style can't hold the text.
  private func scalar(_ bytes: [UInt8], _ style: yaml_scalar_style_t, tag: String? = nil) {
    let (value, count) = (bytes + [0], Int32(bytes.count))
    if let tag {
      let name = Array((yamlTagPrefix + tag).utf8) + [0]
      emit { yaml_scalar_event_initialize($0, nil, name, value, count, 0, 0, style) }
    } else {
      emit { yaml_scalar_event_initialize($0, nil, nil, value, count, 1, 1, style) }
    }
  }

  private func emit(_ initialize: (UnsafeMutablePointer<yaml_event_t>?) -> Int32) {
    var event = yaml_event_t()
    let isWritten = initialize(&event) == 1 && yaml_emitter_emit(emitter, &event) == 1
    precondition(isWritten, "libyaml takes all UTF-8, and the events are in order")
  }
}
