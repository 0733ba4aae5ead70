import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellOutput

extension Command {
  package static let authEnable = Command(
    "auth enable", group: .auth, summary: "Enables authentication",
    details: """
      After this command, all clients must authenticate. Create a user named root first. etch grants that user the
      root role if necessary.
      """,
    examples: ["user add root --new-user-password secret", "auth enable"], effects: .administers,
    arityMessage: "auth enable command does not accept any arguments",
    asking: questionBeforeEnabling
  ) { invocation in
    let etcd = invocation.etcd
    do throws(EtcdError) {
      _ = try await etcd.authEnable(AuthEnableRequest())
    } catch  where error.message == EtcdError.rootRoleMissing {
      try await etcd.giveRootRole()
      _ = try await etcd.authEnable(AuthEnableRequest())
    } catch  where error.message == EtcdError.rootUserMissing {
      throw error.explained(remedy: "create the root user first", run: ["user add root"])
    } catch {
      // Keep this redundant clause, because the Swift 6.2 compiler crashes without it.
      throw error
    }
    invocation.report("Authentication Enabled", ["enabled": .flag(true)])
  }

  @Sendable private static func questionBeforeEnabling(_ invocation: Invocation) async -> String? {
    // The shell always acts as root on an embedded node, so it cannot be locked out.
    let node = invocation.session.node
    if node.isEmbedded { return nil }
    // Without a root user, the command fails, so there is nothing to confirm.
    if let users = try? await invocation.etcd.userList(.init()).users, !users.contains("root") { return nil }
    var question = "Every client without a user will be locked out"
    let registry = RangeRequest(KeyRange(prefix: Data("/registry/".utf8))) { $0.countOnly = true }
    if let count = try? await invocation.etcd.range(registry).count, count > 0 {
      question += ", including the Kubernetes API server unless its certificate's common name is a user with access"
    }
    if node.user == nil { question += ". You too will lose access until you run `login root`" }
    return question + ". Enable authentication?"
  }

  package static let authDisable = Command(
    "auth disable", group: .auth, summary: "Disables authentication and access control",
    examples: ["auth disable"], effects: .administers,
    arityMessage: "auth disable command does not accept any arguments",
    asking: { _ in "Any client will be able to read and write every key. Disable authentication?" }
  ) { invocation in
    _ = try await invocation.etcd.authDisable(AuthDisableRequest())
    invocation.report("Authentication Disabled", ["enabled": .flag(false)])
  }

  package static let authStatus = Command(
    "auth status", group: .auth, summary: "Shows whether authentication is enabled", examples: ["auth status"],
    output: .users, arityMessage: "auth status command does not accept any arguments"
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
