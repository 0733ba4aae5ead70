import ShellCore

extension Command {
  static let completion = Command(
    "completion", aliases: ["completions"], group: .session, summary: "Prints a completion script",
    parameters: [Parameter("shell", .choice(CompletionScript.allCases.map(\.rawValue)))],
    details: """
      It completes the program under the name that it was started with.

      bash: source <(etch completion bash)
      zsh: etch completion zsh > "${fpath[1]}/_etch"
      fish: etch completion fish > ~/.config/fish/completions/etch.fish
      PowerShell: etch completion powershell | Out-String | Invoke-Expression
      """,
    examples: ["completion bash"], place: .offline
  ) { invocation in
    let session = invocation.session
    let script = CompletionScript(rawValue: invocation.words[0].text)!
    let serveFlags = session.program == .etch ? session.localNodes.serveFlags() : []
    let text = script.text(session.table, serveFlags: serveFlags)
    // A profile sources this, whatever format its variables choose.
    if invocation.isGiven(GlobalFlags.format) { invocation.report(page: text) } else { invocation.console.write(text) }
  }
}
