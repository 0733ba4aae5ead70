import ShellCore
import ShellFlags

extension CompletionScriptWriter {
  /// The bash script. It finds the command's words, `$first` and `$second`. Four `case` statements then complete, in
  /// order: command-specific flag values, other flag values, the command's name, and its flags and arguments.
  var bash: String {
    let fileFlags = valueFlags.filter { $0.kind == .file }.flatMap(spellings)
    let freeTextFlags = valueFlags.filter { flag in
      if case .choice = flag.kind { return false }
      return flag.kind != .file && !isContext(flag)
    }.flatMap(spellings)
    var text = """
      # bash completion for \(name), written by `\(name) completion bash`.

      _\(name)() {
        # Bash has split the words also at : and =, as in --endpoints=10.0.0.1:2379.
        local words=("${COMP_WORDS[0]}") last=0 word
        for word in "${COMP_WORDS[@]:1:COMP_CWORD}"; do
          if [[ -n $word && ($word == [:=]* || ${words[last]} == *[:=]) ]]; then words[last]+=$word
          else words[++last]=$word; fi
        done
        local current=${words[last]} previous=${words[last-1]} first= second= index
        if [[ $current == *['<>'] ]]; then current= previous='<'; fi
        if [[ $previous == *['<>'] ]]; then _\(name)_paths -f; return; fi
        if [[ " ${words[*]:0:last} " == *' -- '* ]]; then
          if [[ $previous == -- && $current != */* ]]; then _\(name)_paths -c; else _\(name)_paths -f; fi
          return
        fi
        if [[ $current == -*=* ]]; then previous=${current%%=*} current=${current#*=}; fi
        if [[ ${words[last]} == --\(GlobalFlags.local.flag.name)=* ]]; then _\(name)_paths -f; return; fi
        local everywhere='\(flagWords(globalFlags))'
        for ((index = 1; index < last; index++)); do
          case ${words[index]} in
            \(valueFlags.flatMap(spellings).joined(separator: "|"))) ((index++)) ;;
            *['<>']) ((index++)) ;;
            -*) ;;
            *)
              if [[ -z $first ]]; then first=${words[index]}; else second=${words[index]}; break; fi ;;
          esac
        done
        case $first,$second,$previous in

      """
    for (command, flag) in commandValueFlags {
      let patterns = spellings(flag).map { "\(pattern(of: command)),\($0)" }.joined(separator: "|")
      var action = flag.kind == .file ? "_\(name)_paths -f; " : ""
      if case .choice(let words) = flag.kind { action = "_\(name)_words '\(words.joined(separator: " "))'; " }
      text += "    \(patterns)) \(action)return ;;\n"
    }
    text += "  esac\n  case $previous in\n"
    for flag in valueFlags {
      guard case .choice(let words) = flag.kind else { continue }
      text +=
        "    \(spellings(flag).joined(separator: "|"))) _\(name)_words '\(words.joined(separator: " "))'; return ;;\n"
    }
    text += """
          --\(GlobalFlags.context.flag.name)) _\(name)_words "$(\(Self.listContexts))"; return ;;
          \(fileFlags.joined(separator: "|"))) _\(name)_paths -f; return ;;
          \(freeTextFlags.joined(separator: "|"))) return ;;
        esac
        case $first,$second in
          ,)
            if [[ $current == -* ]]; then _\(name)_words "\(flagWords(programFlags)) $everywhere"
            elif [[ $current == */* ]]; then _\(name)_paths -f
            else _\(name)_words '\((firstWords.map(\.word) + programWords.map(\.word)).joined(separator: " "))'; fi
            return ;;

      """
    for (word, _, family) in firstWords where !family.isEmpty {
      text += "    \(word),) _\(name)_words '\(family.map(secondWord).joined(separator: " "))'; return ;;\n"
    }
    for (word, _) in programWords {
      text += "    \(word),) _\(name)_words '\(word == Self.serve ? flagWords(serveFlags) : "")'; return ;;\n"
    }
    text += "  esac\n  case $first,$second in\n"
    for command in commands {
      let takesFile = command.parameters.contains { $0.kind == .file }
      text += "    \(pattern(of: command)))\n"
      let flags = command.flags.isEmpty ? "" : flagWords(offered(command.flags)) + " "
      text += "      if [[ $current == -* ]]; then _\(name)_words \"\(flags)$everywhere\""
      if let choices = choices(command) {
        text += "; elif [[ -z $second ]]; then _\(name)_words '\(choices.joined(separator: " "))'"
      }
      text += takesFile ? "; else _\(name)_paths -f; fi ;;\n" : "; fi ;;\n"
    }
    return text + """
        esac
      }

      _\(name)_words() { COMPREPLY=($(compgen -W "$1" -- "$current")); }

      # Only paths get quotes and a slash. The command `member` must not, even beside a directory of that name.
      _\(name)_paths() {
        local path typed=${current#[\\"\\']}
        compopt -o filenames 2>/dev/null
        while IFS= read -r path; do COMPREPLY+=("$path"); done < <(compgen "$1" -- "${typed//\\\\/}")
      }

      complete -F _\(name) \(name)

      """
  }

  /// The `case` pattern that matches the script's `$first,$second` for this command.
  private func pattern(of command: Command) -> String {
    command.name.contains(" ") ? command.name.replacing(" ", with: ",") : "\(command.name),*"
  }

  private func flagWords(_ flags: [Flag]) -> String { flags.map { "--\($0.name)" }.joined(separator: " ") }
}
