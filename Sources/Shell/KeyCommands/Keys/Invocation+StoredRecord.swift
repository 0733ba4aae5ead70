import Essentials
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import StoredValues

extension Invocation {
  private static let recordField = Array(#""mod_revision""#.utf8)

  /// Throws if a value from a variable, a file or a pipeline is the output of `get` for the same key, instead of the
  /// key's value. That happens to `get K -w json | jq … | put K`.
  ///
  /// - Parameter lineFormat: the `-w` of the command that has printed the value, if that is known.
  func refuseRecord(_ value: Data, of key: Data, printedAs lineFormat: OutputFormat? = nil) throws(ShellError) {
    // A JSON record is certain, whoever has printed it. Other formats are tried only if they are in use.
    let mayBeJSONRecord = value.withUnsafeBytes { $0.contains(text: Self.recordField) }
    var formats: [OutputFormat] = mayBeJSONRecord ? [.json, .ndjson] : []
    let format = lineFormat ?? session.format
    if format != .simple || session.isHex { formats.append(format) }
    guard let found = formats.first(where: { $0.isRecord(value, of: key) }), session.program == .etch,
      !flags[Confirmation.yes]
    else { return }
    let flag = found == .simple ? "--hex" : "-w \(found.rawValue)"
    let problem = "the new value of \(Quoting.quoted(key)) is that key's whole record (\(flag))"
    let remedy = "to change only the value, use `get KEY | PROGRAM | put KEY` without \(flag)"
    // Only its source tells a YAML record from a document such as `version: 1` for the key `version`.
    if found == .yaml, lineFormat == nil, key.first != DirectoryPath.separator {
      return session.note(Warning(problem, remedy: remedy, at: words.last))
    }
    throw .badArguments(
      "nothing was written, because \(problem)", remedy: "\(remedy); to store the record, add --yes", at: words.last)
  }
}
