import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  fileprivate static let isInteractive = Flag.bool(
    "interactive", default: true, "prompt for the password; if false, read the password from standard input")
  fileprivate static let newPassword = Flag.secret(
    .password, "new-user-password", "set this password instead of prompting for one")
  fileprivate static let noPassword = Flag.bool(
    "no-password", "create a user who authenticates only by the common name (CN) of a client certificate")
  static let existsOK = Flag.bool("exists-ok", "succeed without making changes if the name already exists")

  package static let userAdd = Command(
    "user add", group: .auth, summary: "Creates a user", no: .etcd(.userAlreadyExists), parameters: [.account("name")],
    flags: [isInteractive, newPassword, noPassword, existsOK],
    details: """
      Prompts for the password without echoing it. You can instead specify the user as NAME:PASSWORD or pass
      --new-user-password. Commands that contain a password are not saved in the history.

      A script or a single command can also read the password from a pipe. Send the password twice, to confirm it:
      `printf 'pw\\npw\\n' | etch user add alice`.
      """,
    examples: ["user add alice --new-user-password secret", "user add robot --no-password"], effects: .administers,
    output: .plain, arityMessage: "user add command requires user name as its argument",
    options: UserAddOptions.self
  ) { options, invocation in
    var request = options.request
    if options.needsPassword {
      request.password = try await PasswordReader(invocation: invocation).read(for: request.name)
    } else if request.password.isEmpty, !request.options.noPassword,
      invocation.words[0].valueParts.contains(where: \.isEmpty)
    {
      throw ShellError.badArguments(
        "a variable is empty, so the user would have an empty password",
        remedy: "check what sets the variable; for no password, write `user add NAME --no-password`")
    }
    do {
      let response = try await invocation.etcd.userAdd(request)
      if !request.options.noPassword { invocation.noteIfBlank(request.password, of: request.name) }
      try await invocation.show(.accessChange("User \(request.name) created", response.header))
    } catch let error as EtcdError where error.is(.userAlreadyExists) && invocation[existsOK] {
      try await invocation.show(.accessChange("User \(request.name) exists already", ResponseHeader()))
    }
  }

  package static let userDelete = Command(
    "user delete", group: .auth, summary: "Deletes a user", parameters: [Parameter("name", .user)],
    examples: ["user add alice --no-password", "user delete alice"], effects: .administers,
    output: .plain, arityMessage: "user delete command requires user name as its argument",
    asking: { "Clients that log in as \($0.words[0].shown) will be locked out. Permanently delete the user?" }
  ) { invocation in
    let name = invocation.words[0].text
    let response = try await invocation.etcd.userDelete(.with { $0.name = name })
    try await invocation.show(.accessChange("User \(name) deleted", response.header))
  }

  private static let isDetailed = Flag.bool("detail", "also show the permissions of each role")

  package static let userGet = Command(
    "user get", group: .auth, summary: "Shows the roles of a user", no: .etcd(.userNotFound),
    parameters: [Parameter("name", .user)],
    flags: [isDetailed],
    examples: ["user add alice --no-password", "user get alice --detail"],
    output: .plain, arityMessage: "user get command requires user name as its argument"
  ) { invocation in
    let isDetailed = invocation[isDetailed]
    let name = invocation.words[0].text
    let response = try await invocation.etcd.userGet(.with { $0.name = name })
    guard isDetailed else { return try await invocation.show(.userGet(name: name, response)) }
    // etcdctl prints the name as text in every format.
    invocation.report(["user": .text(name)]) { invocation.console.writeLine("User: \(name)") }
    // As in etcdctl, the roles before one that fails are printed.
    let details = try await requestForEach(response.roles) { [etcd = invocation.etcd] role async throws(EtcdError) in
      await outcome { () async throws(EtcdError) in try await etcd.roleGet(.with { $0.role = role }) }
    }
    for (role, detail) in zip(response.roles, details) {
      invocation.announce("")
      try await invocation.show(.roleGet(name: role, try detail.get()))
    }
  }

  package static let userList = Command(
    "user list", group: .auth, summary: "Lists the names of the users", examples: ["user list"],
    output: .users, arityMessage: "user list command requires no arguments", listsItems: { _ in true }
  ) { invocation in
    let response = try await invocation.etcd.userList(AuthUserListRequest())
    invocation.willList(names: response.users)
    try await invocation.show(.userList(response))
    if response.users.isEmpty { invocation.hint("there are no users") }
  }

  package static let userPassword = Command(
    "user passwd", group: .auth, summary: "Changes a user's password", parameters: [.account("name")],
    flags: [isInteractive, newPassword],
    details: """
      Prompts for the new password without echoing it. With --interactive=false, reads the password from standard
      input.
      """,
    examples: ["user passwd alice"], effects: .administers,
    output: .plain, arityMessage: "user passwd command requires user name as its argument",
    asking: { invocation in
      // Ask only with --new-user-password. Otherwise the user types the password twice, which serves as confirmation.
      invocation.isGiven(newPassword)
        ? "Clients that use the old password will be locked out. Change the password?" : nil
    }
  ) { invocation in
    let name = invocation.words[0].text
    let password: String
    if let flagValue = invocation.given(newPassword) {
      if flagValue.isEmpty { throw ShellError.badArguments("empty password", at: invocation.word(of: newPassword)) }
      password = flagValue
    } else {
      password = try await PasswordReader(invocation: invocation).read(for: name)
    }
    let response = try await invocation.etcd.userChangePassword(
      .with {
        $0.name = name
        $0.password = password
      })
    invocation.noteIfBlank(password, of: name)
    try await invocation.show(.accessChange("Password updated", response.header))
  }

  package static let userGrantRole = Command(
    "user grant-role", group: .auth, summary: "Grants a role to a user",
    parameters: [Parameter("name", .user), Parameter("role", .role)],
    examples: ["user add alice --no-password", "role add app", "user grant-role alice app"], effects: .administers,
    output: .plain, arityMessage: "user grant command requires user name and role name as its argument"
  ) { invocation in
    let user = invocation.words[0].text
    let role = invocation.words[1].text
    let response = try await invocation.etcd.userGrantRole(
      .with {
        $0.user = user
        $0.role = role
      })
    try await invocation.show(.accessChange("Role \(role) is granted to user \(user)", response.header))
  }

  package static let userRevokeRole = Command(
    "user revoke-role", group: .auth, summary: "Revokes a role from a user",
    parameters: [Parameter("name", .user), Parameter("role", .role)],
    examples: [
      "user add alice --no-password", "role add app", "user grant-role alice app", "user revoke-role alice app",
    ], effects: .administers, output: .plain,
    arityMessage: "user revoke-role requires user name and role name as its argument",
    asking: {
      "The user \($0.words[0].shown) will lose the permissions of the role \($0.words[1].shown). Revoke the role?"
    }
  ) { invocation in
    let user = invocation.words[0].text
    let role = invocation.words[1].text
    let response = try await invocation.etcd.userRevokeRole(
      .with {
        $0.name = user
        $0.role = role
      })
    try await invocation.show(.accessChange("Role \(role) is revoked from user \(user)", response.header))
  }
}

extension Invocation {
  /// etcd accepts an empty password, but it usually comes from a variable that was not set. Under etcdctl's name,
  /// etch stays silent, because scripts expect etcdctl's exact output.
  fileprivate func noteIfBlank(_ password: String, of user: String) {
    guard password.isEmpty, session.program == .etch else { return }
    let name = Quoting.quoted(Array(user.utf8))
    session.note(
      Warning(
        "the password of \(name) is empty, so anyone may be able to log in as this user",
        remedy: "set a password", run: ["user passwd \(user)"]))
  }
}

private struct UserAddOptions: CommandOptions {
  private(set) var request = AuthUserAddRequest()
  /// True if the command line has neither a password nor `--no-password`.
  private(set) var needsPassword = false

  init(_ arguments: some Arguments) throws {
    let account = arguments.words[0]
    request.name = account.text
    request.options = AuthUserAddOptions()
    if arguments[Command.noPassword] {
      request.options.noPassword = true
    } else if !arguments[Command.newPassword].isEmpty {
      request.password = arguments[Command.newPassword]
    } else if let colon = request.name.firstIndex(of: ":") {
      request.password = String(request.name[request.name.index(after: colon)...])
      request.name = String(request.name[..<colon])
      if request.name.isEmpty { throw ShellError.badArguments("empty user name is not allowed", at: account) }
    } else {
      needsPassword = true
    }
  }
}

/// Gets a new password from the terminal or the input.
private struct PasswordReader {
  let invocation: Invocation
  private var session: Session { invocation.session }
  private var userArgument: Word { invocation.words[0] }
  private var isAddingUser: Bool { invocation.command.name == Command.userAdd.name }

  /// Asks for a password twice, or reads the next word of the input with `--interactive=false`.
  func read(for user: String) async throws -> String {
    if invocation[Command.isInteractive] { return try await promptTwice(for: user) }
    let input = try await session.input.data()
    if input.isTyped { return try await input.nextSecret(prompt: "") ?? "" }
    // Missing input must not create an account with an empty password.
    guard let line = try await input.nextLine(prompt: "") else {
      throw ShellError.badArguments(
        "empty password", cause: "standard input is empty",
        remedy: isAddingUser ? "to create a user without a password, pass --no-password" : nil, at: userArgument)
    }
    let parts = String(decoding: line, as: UTF8.self).split(whereSeparator: \.isWhitespace)
    if parts.count > 1 {
      try session.warn(
        Warning(
          "only the first word of the line becomes the password, as in etcdctl",
          remedy: "to use a password with spaces, omit --interactive=false and give the line twice"))
    }
    let text = parts.first ?? ""
    if input.scriptName == nil { return String(text) }
    let word = Word(String(text), line: input.lineNumber)
    guard let password = try? session.expandingVariables(inPassword: word) else {
      // The original error is discarded, because it would reveal the password.
      throw ShellError.badArguments(
        "the password refers to an undefined variable", remedy: "write \\$ to include a literal $ in the password",
        at: word)
    }
    return password.text
  }

  private func promptTwice(for user: String) async throws -> String {
    guard let password = try await session.input.nextSecret(prompt: "Password of \(user): "), !password.isEmpty else {
      throw ShellError.badArguments(
        "empty password",
        remedy: isAddingUser
          ? "enter a password or pass --new-user-password; for certificate-only authentication, pass --no-password"
          : "enter a password, or pass --interactive=false to read the password from standard input",
        at: userArgument)
    }
    let repeated = try await session.input.nextSecret(prompt: "Type password of \(user) again for confirmation: ")
    guard repeated == password else { throw ShellError.badArguments("given passwords are different", at: userArgument) }
    return password
  }
}
