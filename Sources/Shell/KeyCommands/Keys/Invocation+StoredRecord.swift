import Essentials
import ShellCore
import ShellLanguage
import ShellOutput

extension Invocation {
  /// Warns if a value from a variable or a file is the output of `get` for the same key, instead of the key's value.
  /// That happens to `let new = get K | sed …` and `put K $new` in a session with `-w json`.
  func warnIfRecord(_ value: Data, of key: Data) throws(ShellError) {
    let format = session.format
    guard format != .simple || session.isHex, format.isRecord(value, of: key) else { return }
    let flag = format == .simple ? "--hex" : "-w \(format.rawValue)"
    let warning = Warning(
      "the new value of \(Quoting.quoted(key)) is that key's whole record in the session's format (\(flag))",
      remedy: "to change only the value, use `get KEY | PROGRAM | put KEY`, or run the script without \(flag)",
      at: words.last)
    // A YAML record can't be told from a document such as `version: 1` for the key `version`, so it stops no script.
    if format == .yaml { return session.note(warning) }
    try session.warnUnlessEtcdctl(warning)
  }
}
