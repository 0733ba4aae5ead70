import EtcdAPI
import ShellCore
import ShellOutput

extension Command {
  package static let authEnable = Command(
    "auth enable", group: .auth, summary: "Makes every client log in",
    details: """
      From then on, clients must authenticate. Needs a user root, and gives it the role root if it does not have it.
      """,
    examples: ["user add root --new-user-password secret", "auth enable"], effects: .administers,
    wordsMessage: "auth enable command does not accept any arguments",
    asking: { invocation in
      // The prompt of an embedded node is always root.
      let session = invocation.session
      if session.node.isEmbedded { return nil }
      return session.connection.user == nil
        ? "this session has no user, and is locked out until `login root`. enable authentication?"
        : "every client without a user is locked out. enable authentication?"
    }
  ) { invocation in
    let etcd = invocation.etcd
    do throws(EtcdError) {
      _ = try await etcd.authEnable(AuthEnableRequest())
    } catch  where error.message == EtcdError.rootRoleMissing {
      try await etcd.giveRootRole()
      _ = try await etcd.authEnable(AuthEnableRequest())
    } catch  where error.message == EtcdError.rootUserMissing {
      throw error.explained(remedy: "create the root user first", run: ["user add root"])
    }
    invocation.report("Authentication Enabled", ["enabled": .flag(true)])
  }

  package static let authDisable = Command(
    "auth disable", group: .auth, summary: "Lets every client do everything, without a login",
    examples: ["auth disable"], effects: .administers,
    wordsMessage: "auth disable command does not accept any arguments",
    asking: { _ in "every client can then read and write every key. disable authentication?" }
  ) { invocation in
    _ = try await invocation.etcd.authDisable(AuthDisableRequest())
    invocation.report("Authentication Disabled", ["enabled": .flag(false)])
  }

  package static let authStatus = Command(
    "auth status", group: .auth, summary: "Shows whether clients must log in", examples: ["auth status"],
    output: .users, wordsMessage: "auth status command does not accept any arguments"
  ) { invocation in
    try await invocation.show(.authStatus(try await invocation.etcd.authStatus(AuthStatusRequest())))
  }
}

extension EtcdError {
  fileprivate static let rootUserMissing = "etcdserver: root user does not exist"
  fileprivate static let rootRoleMissing = "etcdserver: root user does not have root role"
  fileprivate static let roleExists = "etcdserver: role name already exists"
}

extension Etcd {
  fileprivate func giveRootRole() async throws(EtcdError) {
    do throws(EtcdError) {
      _ = try await roleAdd(.with { $0.name = "root" })
    } catch  where error.message == EtcdError.roleExists {
      // The role exists; the user just wasn't given it.
    }
    _ = try await userGrantRole(
      .with {
        $0.user = "root"
        $0.role = "root"
      })
  }
}
