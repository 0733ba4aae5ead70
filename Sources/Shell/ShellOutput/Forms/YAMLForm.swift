import Documents
import Essentials
import EtcdAPI
import ShellLanguage
import StoredValues

/// `-w yaml`: a document for each key or event. A Kubernetes object is written as kubectl prints it, and any other key
/// as a map that `import` reads. All other output has the fields of ``NDJSONForm``.
///
///     --- # /registry/namespaces/shop
///     apiVersion: v1
///     kind: Namespace
///     ---
///     /app/port: "8080"
package struct YAMLForm {
  /// The document for one key of a range.
  package static func text(of kv: KeyValue) -> [UInt8] {
    var out = ByteWriter()
    YAMLForm().write(kv, to: &out)
    return out.bytes
  }

  func write(_ output: CommandOutput, to out: inout ByteWriter) {
    switch output {
    case .range(let response, let valueOnly, keysOnly: false):
      for kv in response.kvs { write(kv, valueOnly: valueOnly, to: &out) }
    case .watch(let response, _):
      for event in response.events {
        let label = "\(event.type.name) \(Quoting.quoted(event.kv.key + Array("@\(event.kv.modRevision)".utf8)))"
        if event.hasPrevKv { write(event.prevKv, label: "before \(label)", to: &out) }
        if event.type == .delete { out.line("--- # \(label)") } else { write(event.kv, label: label, to: &out) }
      }
    default:  // Convert each line of NDJSON to a YAML document.
      var lines = ByteWriter()
      NDJSONForm().write(output, to: &lines)
      for line in lines.bytes.split(separator: UInt8(ascii: "\n")) {
        out.line("---")
        out.raw(((try? Document(json: Array(line))) ?? .text(line)).yaml)
      }
    }
  }

  private func write(_ kv: KeyValue, label: String? = nil, valueOnly: Bool = false, to out: inout ByteWriter) {
    let object = KubernetesObject.yaml(of: kv.value)
    // A Kubernetes object doesn't contain its etcd key, so the key goes into a comment.
    let needsKeyComment = object != nil && !valueOnly
    let name = label ?? (needsKeyComment ? Quoting.quoted(kv.key) : nil)
    let comments = [name, EncryptedValue(kv.value)?.description].compactMap(\.self)
    if !comments.isEmpty {
      out.line("--- # " + comments.joined(separator: ": "))
    } else if !valueOnly {
      out.line("---")
    }
    out.raw(object ?? Document.map([Document.Member(kv.key, .text(kv.value))]).yaml)
  }
}
