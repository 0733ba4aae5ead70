import Platform
import ShellFlags
import ShellInput
import ShellLanguage
import ShellTerminal

/// A part of a script, as the command line names it.
enum ScriptSource: Sendable, Equatable {
  case standardInput
  case file(String)
  /// Lines given by consecutive `-c`. A here-document or a transaction may span them.
  case lines([[UInt8]])

  static func all(in flags: FlagValues) -> [ScriptSource] {
    var sources: [ScriptSource] = []
    for (name, value) in flags.inOrder(Flag.list(GlobalFlags.file, GlobalFlags.line)) {
      if name == GlobalFlags.file.flag.name {
        let path = String(decoding: value.bytes, as: UTF8.self)
        sources.append(path == "-" ? .standardInput : .file(path))
      } else if case .lines(let lines)? = sources.last {
        sources[sources.count - 1] = .lines(lines + [value.bytes])
      } else {
        sources.append(.lines([value.bytes]))
      }
    }
    return sources
  }

  var isSingleLine: Bool {
    guard case .lines(let lines) = self else { return false }
    return lines.count == 1 && lines[0].split(separator: UInt8(ascii: "\n")).count == 1
  }

  /// - Parameter console: flushed before the script waits for more of standard input.
  func open(_ console: Console) throws(ShellError) -> ScriptReader {
    switch self {
    case .file(let path): return try ScriptReader.file(path)
    case .lines(let lines): return ScriptReader(name: "-c", text: Array(lines.joined(separator: [UInt8(ascii: "\n")])))
    case .standardInput:
      let file = InputFile(descriptor: STDIN_FILENO, name: "standard input")
      return ScriptReader(name: "stdin", file: file) { console.flush() }
    }
  }
}
