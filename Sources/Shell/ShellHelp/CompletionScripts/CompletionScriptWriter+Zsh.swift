import ShellCore
import ShellFlags

extension CompletionScriptWriter {
  var zsh: String {
    var text = """
      #compdef \(name)
      # zsh completion for \(name), written by `\(name) completion zsh`.

      _\(name)() {
        local -a described everywhere
        local context state state_descr line
        typeset -A opt_args
        local dashes=${words[(i)--]}
        if ((dashes < CURRENT)); then
          shift $dashes words; ((CURRENT -= dashes))
          _normal
          return
        fi
        everywhere=(

      """
    text += globalFlags.map { "    \(zshFlag($0))\n" }.joined()
    text += """
        )
        _arguments -C $everywhere \\

      """
    text += programFlags.map { "    \(zshFlag($0)) \\\n" }.joined()
    text += """
          '(-)1:command:->first' '(-)*::word:->rest'
        case $state in
          first)
            described=(

      """
    let words = firstWords.map { ($0.word, $0.summary) } + programWords.map { ($0.word, $0.summary) }
    text += words.map { "        \(zshDescribed($0, $1))\n" }.joined()
    text += """
            )
            if [[ $PREFIX == */* ]]; then _files; else _describe command described; fi ;;
          rest)
            _\(name)_command "$line[1]" ;;
        esac
      }

      _\(name)_contexts() {
        local -a names
        names=(${(f)"$(\(Self.listContexts))"})
        compadd -a names
      }

      _\(name)_command() {
        case $1 in

      """
    for (word, _) in programWords {
      let flags = word == Self.serve ? serveFlags.map { " \\\n      \(zshFlag($0))" }.joined() : ""
      text += "    \(word)) _arguments '*:word:()'\(flags) ;;\n"
    }
    for (word, _, family) in firstWords {
      text += "    \(word))\n"
      if family.isEmpty {
        text += zshArguments(table[word]!, indent: "      ")
      } else {
        text += "      if ((CURRENT == 2)); then\n        described=(\n"
        text += family.map { "          \(zshDescribed(secondWord($0), $0.summary))\n" }.joined()
        text += "        )\n        _describe command described\n      else\n        shift words; ((CURRENT--))\n"
        text += "        case $words[1] in\n"
        for command in family {
          text +=
            "          \(secondWord(command)))\n" + zshArguments(command, indent: "            ") + "            ;;\n"
        }
        text += "        esac\n      fi\n"
      }
      text += "      ;;\n"
    }
    // The last line supports both ways to install the script: autoloaded from fpath at the first Tab, or sourced.
    return text
      + "  esac\n}\n\nif [[ $funcstack[1] == _\(name) ]]; then _\(name) \"$@\"; else compdef _\(name) \(name); fi\n"
  }

  private func zshArguments(_ command: Command, indent: String) -> String {
    let flags = offered(command.flags).map { "\(indent)  \(zshFlag($0)) \\\n" }.joined()
    let words = choices(command)?.joined(separator: " ") ?? ""
    let action = command.parameters.contains { $0.kind == .file } ? "_files" : "(\(words))"
    return "\(indent)_arguments $everywhere \\\n\(flags)\(indent)  '*:word:\(action)'\n"
  }

  /// The flag's specification for `_arguments`, such as `'*--cert=[summary]:file:_files'`.
  private func zshFlag(_ flag: Flag) -> String {
    let summary = flag.summary.replacing("'", with: "'\\''").replacing("[", with: "\\[").replacing("]", with: "\\]")
      .replacing(":", with: "\\:")
    let value =
      switch flag.kind {
      case .bool: ""
      case _ where flag.name == GlobalFlags.ssh.flag.name: ":host:_hosts"
      case .file where !flag.needsValue: "::file:_files"
      case .file: ":file:_files"
      case _ where isContext(flag): ":context:_\(name)_contexts"
      case .choice(let words): ":value:(\(words.joined(separator: " ")))"
      default: ":\(flag.kind.placeholder.lowercased()):()"
      }
    // For `_arguments`, `=` and `+` allow the value in the same or the next word, and `=-` only in the same word.
    var equals = flag.kind == .bool ? "" : "="
    if flag.valueIfOmitted != nil { equals = "=-" }
    guard let short = flag.shorthand else { return "'*--\(flag.name)\(equals)[\(summary)]\(value)'" }
    let plus = flag.kind == .bool ? "" : "+"
    return "'*'{-\(short)\(plus),--\(flag.name)\(equals)}'[\(summary)]\(value)'"
  }

  private func zshDescribed(_ word: String, _ summary: String) -> String {
    "'\(word.replacing(":", with: "\\:")):\(summary.replacing("'", with: "'\\''"))'"
  }
}
