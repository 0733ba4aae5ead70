import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  fileprivate static let isInteractive = Flag.bool(
    "interactive", default: true, "ask for the password; false reads it from standard input")
  fileprivate static let newPassword = Flag.secret(.password, "new-user-password", "the password")
  fileprivate static let noPassword = Flag.bool(
    "no-password", "a user without a password, identified by the common name of a certificate")
  static let existsOK = Flag.bool("exists-ok", "if it exists already, leave it as it is, and succeed")

  package static let userAdd = Command(
    "user add", group: .auth, summary: "Creates a user", parameters: [.account("name")],
    flags: [isInteractive, newPassword, noPassword, existsOK],
    details: """
      Asks for the password without showing it, unless it is given as NAME:PASSWORD or by a flag. Lines that contain a
      password are not kept in the history. A one-shot or a script also reads it from a pipe, twice as at the prompt:
      printf 'pw\\npw\\n' | etch user add alice.
      """,
    examples: ["user add alice --new-user-password secret", "user add robot --no-password"], effects: .administers,
    output: .plain, wordsMessage: "user add command requires user name as its argument"
  ) { invocation in
    let request = try await NewPassword(invocation: invocation).userAddRequest()
    do {
      let response = try await invocation.etcd.userAdd(request)
      try await invocation.show(.accessChange("User \(request.name) created", response.header))
    } catch let error as EtcdError where error.is(.userAlreadyExists) && invocation[existsOK] {
      try await invocation.show(.accessChange("User \(request.name) exists already", ResponseHeader()))
    }
  }

  package static let userDelete = Command(
    "user delete", group: .auth, summary: "Removes a user", parameters: [Parameter("name", .user)],
    examples: ["user add alice --no-password", "user delete alice"], effects: .administers,
    output: .plain, wordsMessage: "user delete command requires user name as its argument",
    asking: { "clients of the user \($0.words[0].shown) are locked out, and its password is lost. delete it?" }
  ) { invocation in
    let name = invocation.words[0].text
    let response = try await invocation.etcd.userDelete(.with { $0.name = name })
    try await invocation.show(.accessChange("User \(name) deleted", response.header))
  }

  private static let isDetailed = Flag.bool("detail", "with the permissions of each role")

  package static let userGet = Command(
    "user get", group: .auth, summary: "Shows the roles of a user", parameters: [Parameter("name", .user)],
    flags: [isDetailed],
    examples: ["user add alice --no-password", "user get alice --detail"],
    output: .plain, wordsMessage: "user get command requires user name as its argument"
  ) { invocation in
    let isDetailed = invocation[isDetailed]
    let name = invocation.words[0].text
    let response = try await invocation.etcd.userGet(.with { $0.name = name })
    guard isDetailed else { return try await invocation.show(.userGet(name: name, response)) }
    // etcdctl prints the name as text in every format.
    invocation.report(["user": .text(name)]) { invocation.console.writeLine("User: \(name)") }
    for role in response.roles {
      invocation.announce("")
      try await invocation.show(.roleGet(name: role, try await invocation.etcd.roleGet(.with { $0.role = role })))
    }
  }

  package static let userList = Command(
    "user list", group: .auth, summary: "Lists the names of the users", examples: ["user list"],
    output: .users, wordsMessage: "user list command requires no arguments"
  ) { invocation in
    try await invocation.show(.userList(try await invocation.etcd.userList(AuthUserListRequest())))
  }

  package static let userPassword = Command(
    "user passwd", group: .auth, summary: "Gives a user a new password", parameters: [.account("name")],
    flags: [isInteractive, newPassword],
    details: "Asks for the password without showing it; --interactive=false reads it from standard input.",
    examples: ["user passwd alice"], effects: .administers,
    output: .plain, wordsMessage: "user passwd command requires user name as its argument",
    asking: { invocation in
      // Typing a new password twice is consent enough.
      invocation.isGiven(newPassword) ? "clients with the old password are locked out. change it?" : nil
    }
  ) { invocation in
    let name = invocation.words[0].text
    let given = invocation.given(newPassword)
    if given?.isEmpty == true { throw ShellError.badArguments("empty password", at: invocation.word(of: newPassword)) }
    let password = if let given { given } else { try await NewPassword(invocation: invocation).read(for: name) }
    let response = try await invocation.etcd.userChangePassword(
      .with {
        $0.name = name
        $0.password = password
      })
    try await invocation.show(.accessChange("Password updated", response.header))
  }

  package static let userGrantRole = Command(
    "user grant-role", group: .auth, summary: "Gives a user a role",
    parameters: [Parameter("name", .user), Parameter("role", .role)],
    examples: ["user add alice --no-password", "role add app", "user grant-role alice app"], effects: .administers,
    output: .plain, wordsMessage: "user grant command requires user name and role name as its argument"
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
    "user revoke-role", group: .auth, summary: "Takes a role away from a user",
    parameters: [Parameter("name", .user), Parameter("role", .role)],
    examples: [
      "user add alice --no-password", "role add app", "user grant-role alice app", "user revoke-role alice app",
    ], effects: .administers, output: .plain,
    wordsMessage: "user revoke-role requires user name and role name as its argument",
    asking: {
      "clients of the user \($0.words[0].shown) lose the permissions of \($0.words[1].shown). revoke the role?"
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

/// Gets a new password from the line, the terminal or the input.
private struct NewPassword {
  let invocation: Invocation
  private var session: Session { invocation.session }

  private var isAddingUser: Bool { invocation.command.name == Command.userAdd.name }

  func userAddRequest() async throws -> AuthUserAddRequest {
    var request = AuthUserAddRequest()
    request.name = invocation.words[0].text
    request.options = AuthUserAddOptions()
    if invocation[Command.noPassword] {
      request.options.noPassword = true
    } else if !invocation[Command.newPassword].isEmpty {
      request.password = invocation[Command.newPassword]
    } else if let colon = request.name.firstIndex(of: ":") {
      request.password = String(request.name[request.name.index(after: colon)...])
      request.name = String(request.name[..<colon])
      if request.name.isEmpty {
        throw ShellError.badArguments("empty user name is not allowed", at: invocation.words[0])
      }
    } else {
      request.password = try await read(for: request.name)
    }
    return request
  }

  /// Asks for a password twice, or reads the next word of the input with `--interactive=false`.
  func read(for user: String) async throws -> String {
    if !invocation[Command.isInteractive] {
      let input = try await session.input.data()
      if input.isTyped { return try await input.nextSecret(prompt: "") ?? "" }
      // Missing input must not create an account with an empty password.
      guard let line = try await input.nextLine(prompt: "") else {
        throw ShellError.badArguments(
          "empty password", cause: "standard input is empty",
          remedy: isAddingUser ? "for a user without a password, give --no-password" : nil, at: invocation.words[0])
      }
      let text = String(decoding: line, as: UTF8.self).split(whereSeparator: \.isWhitespace).first ?? ""
      var word = Word(String(text), line: input.lineNumber)
      if input.scriptName != nil { word.template = .text }
      guard let password = try? session.filled(word) else {
        // The error would quote it.
        throw ShellError.badArguments(
          "the password names an unknown variable", remedy: "write \\$ for a $ that is part of it", at: word)
      }
      return password.text
    }
    guard let password = try await session.input.nextSecret(prompt: "Password of \(user): "), !password.isEmpty else {
      throw ShellError.badArguments(
        "empty password",
        remedy: isAddingUser
          ? "type one, or give --new-user-password PASSWORD, or --no-password for a user identified by a certificate"
          : "type one, or give --interactive=false and the password on standard input", at: invocation.words[0])
    }
    let repeated = try await session.input.nextSecret(prompt: "Type password of \(user) again for confirmation: ")
    guard repeated == password else {
      throw ShellError.badArguments("given passwords are different", at: invocation.words[0])
    }
    return password
  }
}
