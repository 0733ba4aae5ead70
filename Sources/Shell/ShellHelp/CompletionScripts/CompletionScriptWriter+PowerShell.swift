import ShellFlags

extension CompletionScriptWriter {
  /// The script for PowerShell, which falls back to file names when the script returns nothing.
  var powershell: String {
    var text = """
      # PowerShell completion for \(name), written by `\(name) completion powershell`.

      Register-ArgumentCompleter -Native -CommandName \(name) -ScriptBlock {
        param($current, $line, $cursor)
        $withValue = \(list(valueFlags.flatMap(spellings))).Split(' ')
        $first = $second = $previous = ''
        foreach ($element in $line.CommandElements | Select-Object -Skip 1) {
          if ($element.Extent.EndOffset -ge $cursor) { break }
          $word = $element.Extent.Text
          if ($withValue -ccontains $previous) { $previous = '' }
          elseif ($word.StartsWith('-')) { $previous = $word }
          else {
            $previous = ''
            if (-not $first) { $first = $word } elseif (-not $second) { $second = $word }
          }
        }
        $found = if ($withValue -ccontains $previous) {
          switch -CaseSensitive ($previous) {

      """
    for (command, flag) in commandValueFlags {
      var words: [String] = []
      if case .choice(let choices) = flag.kind { words = choices }
      let isCommand = "'\(command.name)' -cin $first, \"$first $second\""
      text += "      { $_ -cin \(list(spellings(flag))).Split(' ') -and \(isCommand) } { \(list(words)); break }\n"
    }
    for flag in valueFlags {
      guard case .choice(let words) = flag.kind else { continue }
      text += spellings(flag).map { "      '\($0)' { \(list(words)) }\n" }.joined()
    }
    text += """
          }
        } elseif ($current.StartsWith('-')) {
          \(list(flagNames(globalFlags)))
          switch -CaseSensitive ($first, "$first $second") {
            '' { \(list(flagNames(programFlags))) }

      """
    if !programWords.isEmpty { text += "      '\(Self.serve)' { \(list(flagNames(serveFlags))) }\n" }
    for command in commands where !command.flags.isEmpty {
      text += "      '\(command.name)' { \(list(flagNames(offered(command.flags)))) }\n"
    }
    text += """
          }
        } elseif (-not $second) {
          switch -CaseSensitive ($first) {
            '' { \(list(firstWords.map(\.word) + programWords.map(\.word))) }

      """
    for (word, _, family) in firstWords {
      let next = family.isEmpty ? choices(table[word]!) : family.map(secondWord)
      if let next { text += "      '\(word)' { \(list(next)) }\n" }
    }
    return text + """
          }
        }
        "$found".Split(' ') | Where-Object { $_ -and $_.StartsWith($current) } | Select-Object -Unique
      }

      """
  }

  private func flagNames(_ flags: [Flag]) -> [String] { flags.map { "--\($0.name)" } }

  private func list(_ words: [String]) -> String { "'\(words.joined(separator: " "))'" }
}
