import EtcdAPI
import GRPCWire
import NIOCore
import Synchronization

/// A watch that survives the loss of its connection.
///
/// Each watch has its own gRPC stream. A shared stream, as in etcd's Go client, would save the server two goroutines
/// per watch, but one slow reader would block all others. Here, HTTP/2's flow control slows down only that watch, back
/// to the server.
///
/// The stream requires a leader, so a member that loses contact with the others ends it, and another endpoint is tried.
/// Whenever the absence of events may hide changes, as in an outage, the watch sends its observer a ``WatchReport``.
final class ResumingWatch: Sendable {
  struct State {
    var position: WatchPosition  // The revision from which to resume.
    var mark = HistoryMark()  // The newest history that the watch has seen, to detect a wipe or a restore.
    var stream: GRPCStream? { didSet { isEstablished = false } }
    /// True once the server has created the watch on this stream, and has shown that it has the same history.
    var isEstablished = false
    /// The decoder of the current stream.
    var decoder = WatchDecoder(splitsResponses: false)
    var live: Connector.Live?
    /// The generation of the auth token with which the stream was opened.
    var generation = 0
    /// A response for `next()` to return first. It begins the watch, or a new history after a wipe or a restore.
    var pending: WatchResponse?
    var reopening: Task<Result<Void, EtcdError>, Never>?
    /// Consecutive streams that ended without a response.
    var failures = 0
    var hasRenewedToken = false
    var wantsProgress = false  // True while the caller's progress request waits for a stream that supports it.
    /// Whether the stream's server is known to take progress requests; see ``ResumingWatch/watchID``.
    var supportsProgressRequests = false
    var poller: Task<Void, Never>?  // The task of `startPolling()`.
    /// True if events, or parts of them, have arrived since the poller last looked.
    var hasNewEvents = false
    var isReaderWaiting = false  // True while `next()` waits for a response.
    var suspension = SuspensionDetector()  // Events that piled up while the process was suspended are a backlog.
    var lastBacklogRevision: Int64 = 0  // Events up to this revision are a backlog, not live changes.
    var isOver = false
  }

  struct Reference {
    weak var watch: ResumingWatch?
  }

  let etcd: RemoteEtcd
  let state: Mutex<State>
  let observer = WatchStream.observer
  let outage: Outage
  /// True to request ``watchID``. False for kine (an etcd API on top of SQL), which has to choose the ID itself.
  private let choosesID: Bool
  private let splitsResponses = WatchStream.splitsLargeResponses

  private init(_ etcd: RemoteEtcd, _ request: WatchCreateRequest, choosesID: Bool) {
    self.etcd = etcd
    self.choosesID = choosesID
    state = Mutex(State(position: WatchPosition(request)))
    outage = Outage { [observer] reason in observer?(reason.map(WatchReport.notReceiving) ?? .resumed) }
  }

  deinit { finish() }

  /// Opens a watch and waits until the server has created it.
  static func open(
    _ request: WatchCreateRequest, on etcd: RemoteEtcd, choosesID: Bool
  ) async throws(EtcdError) -> ResumingWatch {
    let watch = ResumingWatch(etcd, request, choosesID: choosesID)
    while true {
      let opened = try await etcd.attempt(RPCs.watch.method) {
        (live, metadata, timeLeft) async throws(GRPCStatus) -> (stream: GRPCStream, first: ByteBuffer) in
        let stream = try await watch.openStream(over: live, metadata)
        return (stream, try await watch.firstResponse(of: stream, over: live, within: timeLeft))
      }
      let (stream, first) = opened.result
      watch.use(stream, opened.live)
      switch try await watch.receive(first) {
      case .deliver(let response), .last(let response):
        watch.state.withLock { state in
          state.pending = response
          state.isEstablished = true
          state.lastBacklogRevision = response.header.revision
        }
        watch.startPolling()
        watch.takeSample()
        if etcd.roster != nil {
          etcd.openWatches.withLock { references in
            references.removeAll { $0.watch == nil }
            references.append(Reference(watch: watch))
          }
        }
        return watch
      case .refused(let response):
        stream.cancel()
        guard try await watch.renewToken(after: response) else { throw watch.refusal(response) }
      case .nothing, .reopen:
        throw EtcdError(.internal, "\(opened.live.endpoint.text) sent an unexpected response to a watch")
      }
    }
  }

  /// Waits for the next response; nil after ``cancel()`` or the last response.
  func next() async throws(EtcdError) -> WatchResponse? {
    while true {
      let (pending, stream, isOver) = state.withLock { state in
        state.isReaderWaiting = state.pending == nil
        return (state.pending.take(), state.stream, state.isOver)
      }
      if let pending {
        if pending.canceled { finish() }
        return pending
      }
      if isOver { return nil }
      guard let stream else {
        try await untilCancelled { () async throws(EtcdError) in try await self.reopen() }
        continue
      }
      guard let fragment = try await fragment(from: stream) else { continue }
      switch try await receive(fragment) {
      case .deliver(let response):
        state.withLock { state in
          state.failures = 0
          state.hasRenewedToken = false
          state.isReaderWaiting = false
          guard let last = response.events.last else { return }
          state.hasNewEvents = true
          if state.suspension.isReadingBacklog() { state.lastBacklogRevision = last.kv.modRevision }
        }
        return response
      case .last(let response):
        finish()
        return response
      case .refused(var response):
        drop(stream)
        if try await renewTokenIfPossible(after: response) { continue }
        finish()
        // The caller already received `created` for this watch. This response only ends it.
        response.created = false
        return response
      case .reopen:
        drop(stream)
      case .nothing:
        state.withLock { if $0.isEstablished { $0.failures = 0 } }
      }
    }
  }

  func cancel() { finish() }

  /// Drops the stream unless it uses this connection, so that the watch reopens on the client's current connection.
  func move(to live: Connector.Live) {
    let oldStream: GRPCStream? = state.withLock { state in
      if state.live?.connection === live.connection { return nil }
      return state.stream.take()
    }
    oldStream?.cancel()
  }

  func requestProgress() async throws(EtcdError) {
    let stream: GRPCStream? = state.withLock { state in
      // Without a suitable stream, defer the request until the watch is created at a server that supports it.
      state.wantsProgress = state.stream == nil || !state.supportsProgressRequests
      state.position.beginCallerProgressRequest()
      return state.wantsProgress ? nil : state.stream
    }
    guard let stream else { return }
    // Cancelling a send ends the stream, so the send runs in its own task, which the caller can't cancel. If it fails,
    // the stream is broken, and next() opens another.
    await Task { try? await stream.send(Self.progressRequest) }.value
  }

  // MARK: Streams

  /// The ID to request. It reveals etcd's gRPC proxy, which ignores the requested ID and counts from 0. The proxy must
  /// get no progress requests: it logs an error for each, and up to 3.4.18 it crashes.
  private static let watchID: Int64 = 1

  static let progressRequest: ByteBuffer = {
    var request = WatchRequest()
    request.progressRequest = WatchProgressRequest()
    return request.encoded()
  }()

  private func openStream(
    over live: Connector.Live, _ metadata: Authenticator.Metadata
  ) async throws(GRPCStatus) -> GRPCStream {
    let stream = try await live.connection.open(
      path: RPCs.watch.path, metadata: metadata + RemoteEtcd.requireLeaderMetadata, expecting: .unbounded(window: 0))
    var request = WatchRequest()
    request.createRequest = state.withLock { state in
      state.position.reconnected()
      state.supportsProgressRequests = false
      return state.position.request
    }
    request.createRequest.watchID = choosesID ? Self.watchID : 0
    try await stream.send(request.encoded())
    return stream
  }

  private func receive(_ fragment: ByteBuffer) async throws(EtcdError) -> WatchPosition.Outcome {
    guard let response = try await response(completedBy: fragment) else { return .nothing }
    // The caller gets `created` only once. On a reopened stream, `created` starts a check for a changed history.
    let confirmsReopening = response.created && !response.canceled && state.withLock { $0.position.isCreated }
    if confirmsReopening {
      guard let stream = state.withLock({ $0.stream }) else { return .nothing }
      try await untilCancelled { () async throws(EtcdError) in try await self.verify(stream, created: response) }
      return .nothing
    }
    return state.withLock { state in
      state.mark.record(response)
      return state.position.received(response)
    }
  }

  /// Decodes a response, and restores the caller's watch ID. Sends a deferred progress request after `created`.
  private func response(completedBy fragment: ByteBuffer) async throws(EtcdError) -> WatchResponse? {
    let (endpoint, callersID) = state.withLock { ($0.live!.endpoint, $0.position.request.watchID) }
    let decoded: WatchResponse?
    do {
      decoded = try state.withLock { try $0.decoder.decode(fragment) }
    } catch {
      throw .undecodable(error, from: endpoint)
    }
    guard var response = decoded else {
      state.withLock { $0.hasNewEvents = true }
      return nil
    }
    let hasExpectedID = choosesID ? response.watchID == Self.watchID : response.watchID >= 0
    guard hasExpectedID else { return response }  // For example, a progress response, or one from etcd's gRPC proxy.
    response.watchID = callersID
    guard response.created else { return response }
    let wantsProgress = state.withLock { state in
      state.supportsProgressRequests = true
      return state.wantsProgress
    }
    if wantsProgress { try await requestProgress() }
    return response
  }

  private func use(_ stream: GRPCStream, _ live: Connector.Live) {
    let generation = etcd.authenticator.metadata?.generation ?? 0
    let isOver = state.withLock { state in
      state.stream = stream
      state.decoder = WatchDecoder(splitsResponses: splitsResponses)
      state.live = live
      state.generation = generation
      return state.isOver
    }
    if isOver { stream.cancel() }
  }

  func drop(_ stream: GRPCStream) {
    state.withLock { if $0.stream === stream { $0.stream = nil } }
    stream.cancel()
  }

  /// Drops a stream that is open, but can't be trusted.
  func abandon(_ stream: GRPCStream, because reason: EtcdError) {
    state.withLock { $0.failures += 1 }
    outage.record(reason)
    drop(stream)
  }

  private func finish() {
    let (stream, reopening, poller) = state.withLock { state in
      state.isOver = true
      return (state.stream.take(), state.reopening.take(), state.poller.take())
    }
    stream?.cancel()
    reopening?.cancel()
    poller?.cancel()
    outage.end(hasRecovered: false)
  }

  /// Waits for a message, or a part of one; nil if the stream is broken and another must be opened.
  private func fragment(from stream: GRPCStream) async throws(EtcdError) -> ByteBuffer? {
    let status: GRPCStatus
    do throws(GRPCStatus) {
      if let fragment = try await stream.next() { return fragment }
      status = GRPCStatus(.unavailable, "the server ended the watch")
    } catch {
      status = error
    }
    let hasMoved = state.withLock { $0.stream !== stream }
    drop(stream)
    let (live, isOver) = state.withLock { state in
      state.failures += 1
      return (state.live!, state.isOver)
    }
    if isOver { return nil }
    if Task.isCancelled { throw .cancelled }
    if !hasMoved { try throwIfPermanent(status, over: live) }
    return nil
  }

  /// Throws if reopening the watch can't help. Otherwise records the outage, and leaves an endpoint that is at fault.
  private func throwIfPermanent(_ status: GRPCStatus, over live: Connector.Live) throws(EtcdError) {
    let error = EtcdError(status, facts(live))
    switch status.origin {
    case .local(.refused, _), .local(.reset, _): break
    case .local where status.isBroken: break
    case .peer where error.code == .unavailable || error.code == .internal: etcd.connector.leave(live)
    // etcd's gRPC proxy cancels a stream whose reader is too slow. The code depends on its release.
    case .peer where status.message == EtcdError.cancelled.message: break
    case .local(.httpStatus, _) where status.code == .unavailable: etcd.connector.leave(live)
    default: throw error
    }
    outage.record(error)
  }

  private func facts(_ live: Connector.Live) -> CallFacts {
    CallFacts(
      method: RPCs.watch.method, endpoint: live.endpoint.text, user: etcd.authenticator.user?.name,
      commandTimeout: etcd.commandTimeout)
  }

  // MARK: Resuming

  /// Runs a step in its own task, so that ``cancel()`` can end its wait.
  private func untilCancelled(_ step: @escaping @Sendable () async throws(EtcdError) -> Void) async throws(EtcdError) {
    let task = Task { await outcome(of: step) }
    let isOver = state.withLock { state in
      state.reopening = task
      return state.isOver
    }
    if isOver { task.cancel() }
    let result = await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      task.cancel()
    }
    state.withLock { $0.reopening = nil }
    if state.withLock({ $0.isOver }) { return }
    if Task.isCancelled { throw .cancelled }
    try result.get()
  }

  private func reopen() async throws(EtcdError) {
    while true {
      let failures = state.withLock { $0.failures }
      // Reopen immediately after a stream that worked. Otherwise wait 50 ms, doubling up to 1.6 s.
      if failures > 1 {
        do { try await Task.sleep(for: .milliseconds(25 << min(failures - 1, 6))) } catch { throw .cancelled }
      }
      let live = try await connection()
      // Renew the token first, because a recreated cluster hangs on an old token instead of rejecting it.
      if etcd.authenticator.hasToken {
        try? await etcd.renewToken(
          after: state.withLock { $0.generation }, over: live, of: etcd.connector,
          until: .now + etcd.configuration.commandTimeout)
      }
      do throws(GRPCStatus) {
        return use(try await openStream(over: live, etcd.authenticator.metadata?.fields ?? []), live)
      } catch {
        state.withLock { $0.failures += 1 }
        try throwIfPermanent(error, over: live)
      }
    }
  }

  /// Waits for a connection in short steps, so that each timeout can report the current reason for the outage.
  private func connection() async throws(EtcdError) -> Connector.Live {
    while true {
      do throws(EtcdError) {
        return try await etcd.connector.connection(until: .now + .milliseconds(500), .untilDeadline)
      } catch  where error.code != .cancelled {
        outage.record(error)
      }
    }
  }

  /// Renews the token if the watch was refused because of it. etcd reports an expired token like a missing permission.
  ///
  /// - Returns: whether to open the watch again.
  private func renewToken(after refusal: WatchResponse) async throws(EtcdError) -> Bool {
    let (live, generation, hasRenewed) = state.withLock { ($0.live!, $0.generation, $0.hasRenewedToken) }
    guard etcd.authenticator.user != nil, !hasRenewed,
      Self.tokenErrors.contains(GRPCStatus(cancelReason: refusal.cancelReason).message)
    else { return false }
    state.withLock { $0.hasRenewedToken = true }
    try await etcd.renewToken(after: generation, over: live, of: etcd.connector, until: .now + etcd.commandTimeout)
    return true
  }

  /// Like ``renewToken(after:)``, for an open watch. If the server can't be reached now, this is tried again later.
  private func renewTokenIfPossible(after refusal: WatchResponse) async throws(EtcdError) -> Bool {
    do throws(EtcdError) {
      return try await renewToken(after: refusal)
    } catch {
      guard error.isUnavailableOrTimeout else { throw error }
      outage.record(error)
      state.withLock { state in
        state.hasRenewedToken = false
        state.failures += 1
      }
      return true
    }
  }

  private static let tokenErrors: Set<String> = [
    EtcdError.permissionDenied.message, EtcdError.invalidAuthToken.message, EtcdError.authOldRevision.message,
    EtcdError.userEmpty.message,
  ]

  private func refusal(_ response: WatchResponse) -> EtcdError {
    EtcdError(GRPCStatus(cancelReason: response.cancelReason), facts(state.withLock { $0.live! }))
  }
}

extension GRPCStatus {
  /// Parses a server's reason for refusing a watch. Some releases format it like a Go error:
  /// `rpc error: code = PermissionDenied desc = etcdserver: permission denied`.
  init(cancelReason: String) {
    let marker = " desc = "
    var text = cancelReason[...]
    if text.hasPrefix("rpc error: code = "), let found = text.firstRange(of: marker) {
      text = text[found.upperBound...]
    }
    let code: Code =
      switch String(text) {
      case EtcdError.permissionDenied.message: .permissionDenied
      case EtcdError.invalidAuthToken.message: .unauthenticated
      default: .invalidArgument
      }
    self.init(code, text.isEmpty ? "the server refused the watch" : String(text))
  }
}

extension RemoteEtcd {
  public func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    Self.stream(of: try await ResumingWatch.open(request, on: self, choosesID: true))
  }

  /// Opens a watch and lets the server choose its ID, as kine (an etcd API on top of SQL) requires.
  package func watchWithoutID(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    Self.stream(of: try await ResumingWatch.open(request, on: self, choosesID: false))
  }

  private static func stream(of watch: ResumingWatch) -> WatchStream {
    var stream = WatchStream(
      responses: ResponseStream {
        () async throws(EtcdError) -> WatchResponse? in
        try await watch.next()
      } cancel: {
        watch.cancel()
      }
    ) { () async throws(EtcdError) in try await watch.requestProgress() }
    stream.remote = watch
    return stream
  }
}
