import AccessControl
import Essentials
import EtcdAPI
import EtcdState

extension EtcdNode {
  /// Returns a token for a user name and password. The caller needs no permission.
  public func authenticate(
    _ request: AuthenticateRequest, by caller: Caller, then: @escaping Completion<AuthenticateResponse>
  ) {
    whenCurrent(or: then) { [self] in logIn(with: request, then: then) }
  }

  /// Verifies the password on a background thread, because bcrypt is slow, and then proposes the login.
  private func logIn(with request: AuthenticateRequest, then: @escaping Completion<AuthenticateResponse>) {
    let hash: Data
    let revision: UInt64
    do throws(EtcdError) {
      (hash, revision) = try stateMachine.passwordHash(of: request.name)
    } catch {
      stateMachine.credentials.logFailedLogin(of: request.name, error)
      return then(.failure(error))
    }
    runtime.run(on: .passwords) { [self] in
      guard BCrypt.verify(request.password, matches: hash) else {
        stateMachine.credentials.logFailedLogin(of: request.name, .authFailed)
        return then(.failure(.authFailed))
      }
      var login = InternalAuthenticateRequest()
      login.name = request.name
      if case .simple = stateMachine.credentials.tokens {
        login.simpleToken = SimpleTokens.makePrefix()
      }
      propose(login) { [self] result in
        let response = result.map {
          guard case .authenticate(var response) = $0 else { preconditionFailure("a login answers a login") }
          fill(&response.header)
          return response
        }
        finishLogin(request, response, checkedAt: revision, then)
      }
    }
  }

  /// Proposes a login. With simple tokens, the login is written to the log twice, so that all etcd releases accept the
  /// same token; see ``SimpleTokens``.
  private func propose(_ login: InternalAuthenticateRequest, then: @escaping Completion<ApplyResult>) {
    if duties.withLock({ $0.isReadOnly }) {  // The log can't be written, so issue a token for this member only.
      return then(.success(.authenticate(.with { $0.token = stateMachine.issueLocalToken(for: login) })))
    }
    let command = LogCommand.authenticate(login)
    guard let replicator, !login.simpleToken.isEmpty else { return propose(command, by: .anonymous, then: then) }
    replicator.submit(
      Proposal(id: nextID(), command: command, caller: .anonymous, completion: then),
      after: Proposal(id: nextID(), command: command, caller: .anonymous) { _ in })
  }

  /// Responds to an applied login, after signing a JWT if the node uses those instead of simple tokens.
  private func finishLogin(
    _ request: AuthenticateRequest, _ result: Result<AuthenticateResponse, EtcdError>, checkedAt revision: UInt64,
    _ then: @escaping Completion<AuthenticateResponse>
  ) {
    guard case .success(let response) = result else { return then(result) }
    // Start over if users or roles have changed, because the verified password may no longer be valid.
    if stateMachine.authRevision != revision {
      return authenticate(request, by: .anonymous, then: then)
    }
    guard case .web(let tokens) = stateMachine.credentials.tokens else { return then(result) }
    runtime.run(on: .passwords) {
      then(
        Result { () throws(EtcdError) in
          var response = response
          response.token = try tokens.issue(
            to: request.name, revision: revision, now: Date().timeIntervalSince1970)
          return response
        })
    }
  }

  // MARK: Changing

  public func authEnable(
    _ request: AuthEnableRequest, by caller: Caller, then: @escaping Completion<AuthEnableResponse>
  ) {
    proposeChange(.authEnable, by: caller, AuthEnableResponse(), then)
  }

  public func authDisable(
    _ request: AuthDisableRequest, by caller: Caller, then: @escaping Completion<AuthDisableResponse>
  ) {
    proposeChange(.authDisable, by: caller, AuthDisableResponse(), then)
  }

  public func userAdd(_ request: AuthUserAddRequest, by caller: Caller, then: @escaping Completion<AuthUserAddResponse>)
  {
    changeAfterHashingPassword(.userAdd(request), by: caller, AuthUserAddResponse(), then)
  }

  public func userDelete(
    _ request: AuthUserDeleteRequest, by caller: Caller, then: @escaping Completion<AuthUserDeleteResponse>
  ) {
    proposeChange(.userDelete(request), by: caller, AuthUserDeleteResponse(), then)
  }

  public func userChangePassword(
    _ request: AuthUserChangePasswordRequest, by caller: Caller,
    then: @escaping Completion<AuthUserChangePasswordResponse>
  ) {
    changeAfterHashingPassword(.userChangePassword(request), by: caller, AuthUserChangePasswordResponse(), then)
  }

  public func userGrantRole(
    _ request: AuthUserGrantRoleRequest, by caller: Caller, then: @escaping Completion<AuthUserGrantRoleResponse>
  ) {
    proposeChange(.userGrantRole(request), by: caller, AuthUserGrantRoleResponse(), then)
  }

  public func userRevokeRole(
    _ request: AuthUserRevokeRoleRequest, by caller: Caller, then: @escaping Completion<AuthUserRevokeRoleResponse>
  ) {
    proposeChange(.userRevokeRole(request), by: caller, AuthUserRevokeRoleResponse(), then)
  }

  public func roleAdd(_ request: AuthRoleAddRequest, by caller: Caller, then: @escaping Completion<AuthRoleAddResponse>)
  {
    proposeChange(.roleAdd(request), by: caller, AuthRoleAddResponse(), then)
  }

  public func roleDelete(
    _ request: AuthRoleDeleteRequest, by caller: Caller, then: @escaping Completion<AuthRoleDeleteResponse>
  ) {
    proposeChange(.roleDelete(request), by: caller, AuthRoleDeleteResponse(), then)
  }

  public func roleGrantPermission(
    _ request: AuthRoleGrantPermissionRequest, by caller: Caller,
    then: @escaping Completion<AuthRoleGrantPermissionResponse>
  ) {
    proposeChange(.roleGrantPermission(request), by: caller, AuthRoleGrantPermissionResponse(), then)
  }

  public func roleRevokePermission(
    _ request: AuthRoleRevokePermissionRequest, by caller: Caller,
    then: @escaping Completion<AuthRoleRevokePermissionResponse>
  ) {
    proposeChange(.roleRevokePermission(request), by: caller, AuthRoleRevokePermissionResponse(), then)
  }

  // MARK: Reading

  public func authStatus(
    _ request: AuthStatusRequest, by caller: Caller, then: @escaping Completion<AuthStatusResponse>
  ) {
    whenCurrent(or: then) { [self] in
      answer(then) { () throws(EtcdError) in try stateMachine.authStatus(by: caller) }
    }
  }

  public func userGet(_ request: AuthUserGetRequest, by caller: Caller, then: @escaping Completion<AuthUserGetResponse>)
  {
    whenCurrent(or: then) { [self] in
      answer(then) { () throws(EtcdError) in try stateMachine.userGet(request, by: caller) }
    }
  }

  public func userList(
    _ request: AuthUserListRequest, by caller: Caller, then: @escaping Completion<AuthUserListResponse>
  ) {
    whenCurrent(or: then) { [self] in
      answerInBackground(then) { state throws(EtcdError) in try state.userList(by: caller) }
    }
  }

  public func roleGet(_ request: AuthRoleGetRequest, by caller: Caller, then: @escaping Completion<AuthRoleGetResponse>)
  {
    whenCurrent(or: then) { [self] in
      answer(then) { () throws(EtcdError) in try stateMachine.roleGet(request, by: caller) }
    }
  }

  public func roleList(
    _ request: AuthRoleListRequest, by caller: Caller, then: @escaping Completion<AuthRoleListResponse>
  ) {
    whenCurrent(or: then) { [self] in
      answerInBackground(then) { state throws(EtcdError) in try state.roleList(by: caller) }
    }
  }

  // MARK: Helpers

  private func proposeChange<Response: ResponseWithHeader>(
    _ command: LogCommand, by caller: Caller, _ response: Response, _ then: @escaping Completion<Response>
  ) {
    propose(command, by: caller, then: then) { if case .acknowledged = $0 { response } else { nil } }
  }

  private func changeAfterHashingPassword<Response: ResponseWithHeader>(
    _ command: LogCommand, by caller: Caller, _ response: Response, _ then: @escaping Completion<Response>
  ) {
    runtime.run(on: .passwords) { [self] in
      do throws(EtcdError) {
        proposeChange(try command.hashingPassword(stateMachine.credentials.hash), by: caller, response, then)
      } catch {
        then(.failure(error))
      }
    }
  }
}
