import EtcdAPI
import EtcdState

/// The Cluster service. As in etcd, its responses have no revision.
extension EtcdNode {
  public func memberList(
    _ request: MemberListRequest, by caller: Caller, then: @escaping Completion<MemberListResponse>
  ) {
    whenCurrent(allowsStale: !request.linearizable, or: then) { [self] in
      then(
        Result { () throws(EtcdError) in
          let state = try stateMachine.snapshot()
          try state.checkIdentified(caller)
          var response = MemberListResponse()
          response.members = state.membership.members
          return response
        }.map(withoutRevision))
    }
  }

  public func memberAdd(
    _ request: MemberAddRequest, by caller: Caller, then: @escaping Completion<MemberAddResponse>
  ) {
    let member: Member
    do throws(EtcdError) {
      member = Member(
        joiningAt: try Self.peerURLs(request.peerUrls), isLearner: request.isLearner, salt: nextID())
    } catch { return then(.failure(error)) }
    proposeChange(.init(adding: member), by: caller, then: then) { state, changeCheck throws(EtcdError) in
      try state.checkAdministrator(caller)
      if !member.isLearner { try changeCheck.checkAdding() }
    } response: { members in
      var response = MemberAddResponse()
      response.member = member
      response.members = members
      return response
    }
  }

  public func memberRemove(
    _ request: MemberRemoveRequest, by caller: Caller, then: @escaping Completion<MemberRemoveResponse>
  ) {
    proposeChange(.init(removing: request.id), by: caller, then: then) { state, changeCheck throws(EtcdError) in
      try state.checkAdministrator(caller)
      try changeCheck.checkRemoving(request.id)
    } response: { members in
      var response = MemberRemoveResponse()
      response.members = members
      return response
    }
  }

  public func memberUpdate(
    _ request: MemberUpdateRequest, by caller: Caller, then: @escaping Completion<MemberUpdateResponse>
  ) {
    var member = Member()
    member.id = request.id
    do throws(EtcdError) { member.peerUrls = try Self.peerURLs(request.peerUrls) } catch {
      return then(.failure(error))
    }
    // Carry the learner flag over, because etcd 3.5 treats a learner as a voter after an update without it.
    member.isLearner = stateMachine.membership[request.id]?.isLearner ?? false
    proposeChange(.init(updating: member), by: caller, then: then) { state, _ throws(EtcdError) in
      try state.checkAdministrator(caller)
    } response: { members in
      var response = MemberUpdateResponse()
      response.members = members
      return response
    }
  }

  /// Makes a learner a voter once it has nearly all of the leader's log. Followers forward the request, because only
  /// the leader knows the learner's progress.
  /// - Parameter token: the caller's auth token, which is forwarded with the request.
  public func memberPromote(
    _ request: MemberPromoteRequest, token: String? = nil, by caller: Caller,
    then: @escaping Completion<MemberPromoteResponse>
  ) {
    let makeResponse: @Sendable ([Member]) -> MemberPromoteResponse = { members in
      var response = MemberPromoteResponse()
      response.members = members
      return response
    }
    let raftStatus = raftStatus
    if raftStatus.role != .leader, raftStatus.leader != 0 {
      do throws(EtcdError) { try stateMachine.snapshot().checkAdministrator(caller) } catch {
        return then(.failure(error))
      }
      return askLeader(.promote(request.id, token: token), then: { then($0.map(self.withoutRevision)) }) {
        if case .promoted(let members) = $0 { makeResponse(members) } else { nil }
      }
    }
    let countAndComplete: Completion<MemberPromoteResponse> = { [metrics] result in
      switch result {
      case .success: metrics.promotions.add()
      case .failure(let error): metrics.failedPromotions[error.message].add()
      }
      then(result)
    }
    // Wait for an up-to-date state, because the learner may have just been added through another member.
    whenCurrent(or: countAndComplete) { [self] in
      proposeChange(.init(promoting: request.id), by: caller, then: countAndComplete) {
        state, changeCheck throws(EtcdError) in
        try state.checkAdministrator(caller)
        guard let member = state.membership[request.id] else { throw .memberNotFound }
        guard member.isLearner else { throw .memberNotLearner }
        try changeCheck.checkPromoting(request.id, self.raftStatus)
      } response: {
        makeResponse($0)
      }
    }
  }

  // MARK: Helpers

  /// Checks and normalises a member's URLs.
  private static func peerURLs(_ urls: [String]) throws(EtcdError) -> [String] {
    do throws(EtcdError) { return try EtcdURL.peerURLs(urls).map(\.text) } catch {
      throw .memberBadURLs.explained(cause: error.message, remedy: error.remedy)
    }
  }

  /// Checks and proposes a membership change, and responds with the new member list. Conflicts with existing members
  /// are detected only when the change is applied, because this member's list may be out of date.
  private func proposeChange<Response: ResponseWithHeader>(
    _ change: RaftConfChange, by caller: Caller, then: @escaping Completion<Response>,
    check: (ClusterState, MembershipChangeCheck) throws(EtcdError) -> Void,
    response: @escaping @Sendable ([Member]) -> Response
  ) {
    do throws(EtcdError) {
      var state = try stateMachine.snapshot()
      let changeCheck = MembershipChangeCheck(
        members: state.membership.members, memberID: memberID, isStrict: configuration.checksReconfiguration
      ) { [links] in links?.connectedTime(of: $0) }
      try check(state, changeCheck)
      if links == nil {
        // A standalone node refuses every change. Apply it to a copy first, so an invalid change gets etcd's error.
        _ = try state.apply(.membership(change), by: caller).reply.get()
        throw Self.standaloneNodeError
      }
    } catch {
      return then(.failure(error))
    }
    propose(.membership(change), by: caller) { [self] result in
      then(
        result.map {
          guard case .members(let members) = $0 else { preconditionFailure("a change of members is answered by them") }
          return withoutRevision(response(members))
        })
    }
  }

  private static let standaloneNodeError = EtcdError(
    .unimplemented, "members cannot be added to a standalone embedded node",
    cause: "the node doesn't listen on a peer URL",
    remedy: "exit, and start an embedded cluster instead",
    run: [.system("etch --nodes 1")])

  func withoutRevision<Response: ResponseWithHeader>(_ response: Response) -> Response {
    var response = response
    fill(&response.header)
    response.header.revision = 0
    return response
  }
}

extension Member {
  /// A member to be added.
  /// - Parameter salt: makes the ID differ from that of an earlier member with the same URLs. etcd salts with the time.
  fileprivate init(joiningAt peerURLs: [String], isLearner: Bool, salt: UInt64) {
    self.init()
    peerUrls = peerURLs
    self.isLearner = isLearner
    id = MemberIdentity.memberID(peerURLs: peerURLs, clusterToken: "\(salt)")
  }
}
