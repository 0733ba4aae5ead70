import Connections
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  private static let password = Flag.secret(
    .password, "password", "use this password instead of prompting; the command is not saved in the history")

  package static let login = Command(
    "login", group: .auth, summary: "Logs in as another user", parameters: [.account("user")],
    flags: [password],
    details: """
      Prompts for the password without echoing it. Background watches that were started as the previous user are
      stopped.
      """,
    examples: ["login alice"], effects: .connects, place: .session
  ) { invocation in
    let session = invocation.session
    let word = invocation.words[0]
    if session.node.isEmbedded {
      throw ShellError(
        "`login` is not needed on an embedded node",
        remedy: "to log in to a remote cluster, run `connect ENDPOINTS` first",
        status: ExitStatus.unsupported)
    }
    var connection = session.connection
    if connection.endpoints.isEmpty { connection.endpoints = session.etcd.endpoints }
    connection.password = nil
    connection.setUser(word.text, password: invocation.given(password))
    let user = connection.shownUser ?? ""
    if user.isEmpty { throw ShellError.badArguments("empty user name is not allowed", at: word) }
    if connection.password == nil {
      connection.password = try await session.input.nextSecret(prompt: "Password for \(user): ")
    }
    guard connection.password != nil else {
      throw ShellError.badArguments(
        "no password was provided for user \(user)", remedy: "pass the password with --password", at: word)
    }
    try await session.connect(by: connection, changesOnlyUser: true)
    invocation.console.writeErrorLine("logged in as \(user)")
    await invocation.informIfAuthenticationIsDisabled()
  }
}

extension Invocation {
  /// Tells the user if authentication is disabled. Errors are ignored, because etcd 3.4 has no AuthStatus call.
  func informIfAuthenticationIsDisabled() async {
    guard let status = try? await session.etcd.authStatus(AuthStatusRequest()), !status.enabled else { return }
    console.writeErrorLine(Connection.authenticationIsDisabled)
  }
}
