import ShellFlags

extension CompletionScriptWriter {
  /// The fish script. `__etch_after WORDS` is true directly after those words, and `__etch_at WORDS` anywhere later.
  var fish: String {
    var text = """
      # fish completion for \(name), written by `\(name) completion fish`.

      # The words of the command line that are neither flags nor their values.
      function __\(name)_words
          set -l skip 0
          for word in (commandline -opc)[2..]
              if test $skip = 1
                  set skip 0
              else if contains -- $word \(valueFlags.flatMap(spellings).joined(separator: " "))
                  set skip 1
              else if test "$word" = --; or not string match -q -- '-*' $word
                  printf '%s\\n' $word
              end
          end
      end

      function __\(name)_at
          set -l words (__\(name)_words)
          test (count $words) -ge (count $argv); or return 1
          test (count $argv) = 0; or test "$words[1..$(count $argv)]" = "$argv"
      end

      function __\(name)_after
          set -l words (__\(name)_words)
          test (count $words) = (count $argv); and test "$words" = "$argv"
      end

      function __\(name)_contexts
          \(Self.listContexts)
      end

      function __\(name)_program
          set -l words (commandline -opc)
          set -e words[1..(contains -i -- -- $words)]
          complete -C (string join -- ' ' (string escape -- $words) (commandline -ct))
      end

      complete -c \(name) -f
      complete -c \(name) -n 'contains -- -- (commandline -opc)' -a '(__\(name)_program)'
      complete -c \(name) -n '__\(name)_after; and string match -q -- "*/*" (commandline -ct)' -F

      """
    text += globalFlags.map { "complete -c \(name) \(fishFlag($0))\n" }.joined()
    text += programFlags.map { "complete -c \(name) -n '__\(name)_after' \(fishFlag($0))\n" }.joined()
    for (word, summary, family) in firstWords {
      text += "complete -c \(name) -n '__\(name)_after' -a \(fishQuoted(word)) -d \(fishQuoted(summary))\n"
      for command in family {
        let candidate = "-a \(fishQuoted(secondWord(command))) -d \(fishQuoted(command.summary))"
        text += "complete -c \(name) -n '__\(name)_after \(word)' \(candidate)\n"
      }
    }
    for (word, summary) in programWords {
      text += "complete -c \(name) -n '__\(name)_after' -a \(fishQuoted(word)) -d \(fishQuoted(summary))\n"
    }
    text += serveFlags.map { "complete -c \(name) -n '__\(name)_at \(Self.serve)' \(fishFlag($0))\n" }.joined()
    for command in commands {
      if let choices = choices(command) {
        let words = fishQuoted(choices.joined(separator: " "))
        text += "complete -c \(name) -n '__\(name)_after \(command.name)' -a \(words)\n"
      }
      text += offered(command.flags).map { "complete -c \(name) -n '__\(name)_at \(command.name)' \(fishFlag($0))\n" }
        .joined()
      if command.parameters.contains(where: { $0.kind == .file }) {
        text += "complete -c \(name) -n '__\(name)_at \(command.name)' -F\n"
      }
    }
    return text
  }

  /// The options of `complete` for a flag: `-r` requires a value, `-F` offers files, and `-x` is `-r` without files.
  private func fishFlag(_ flag: Flag) -> String {
    let short = flag.shorthand.map { "-s \($0) " } ?? ""
    let value =
      switch flag.kind {
      case .bool: ""
      case _ where flag.name == GlobalFlags.ssh.flag.name: "-x -a '(__fish_print_hostnames)' "
      case .file where !flag.needsValue: "-F "
      case .file: "-r -F "
      case _ where isContext(flag): "-x -a '(__\(name)_contexts)' "
      case .choice(let words): "-x -a \(fishQuoted(words.joined(separator: " "))) "
      case _ where !flag.needsValue: ""
      default: "-x "
      }
    return "\(short)-l \(flag.name) \(value)-d \(fishQuoted(flag.summary))"
  }

  private func fishQuoted(_ text: String) -> String {
    "'" + text.replacing("\\", with: "\\\\").replacing("'", with: "\\'") + "'"
  }
}
