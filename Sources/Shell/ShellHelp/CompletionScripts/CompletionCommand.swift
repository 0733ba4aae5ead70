import ShellCore
import ShellFlags

extension Command {
  package static let completion = Command(
    "completion", aliases: ["completions"], group: .session,
    summary: "Prints a tab completion script for your system shell",
    parameters: [Parameter("shell", .choice(CompletionScript.allCases.map(\.rawValue)))],
    details: """
      To enable completion, run the line for your shell (bash, zsh, fish or PowerShell):

        source <(etch completion bash)
        autoload -U compinit && compinit && source <(etch completion zsh)
        etch completion fish > ~/.config/fish/completions/etch.fish
        etch completion powershell | Out-String | Invoke-Expression

      If you run etch under the name etcdctl or etcdutl, the script provides completion for that name.
      """,
    examples: ["completion bash"], place: .offline
  ) { invocation in
    let session = invocation.session
    let script = CompletionScript(rawValue: invocation.words[0].text)!
    let serveFlags = session.program == .etch ? session.localNodes.serveFlags() : []
    let text = script.text(session.table, serveFlags: serveFlags)
    // Only an explicit -w changes the format. Shell profiles source this output even if ETCDCTL_WRITE_OUT is set.
    if invocation.isGiven(GlobalFlags.format) { invocation.report(page: text) } else { invocation.console.write(text) }
  }
}
