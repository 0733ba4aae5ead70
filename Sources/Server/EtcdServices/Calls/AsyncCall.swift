import EtcdAPI
import EtcdState
import GRPCWire
import NIOCore
import SwiftProtobuf

/// A call that makes several requests to the node and waits between them: locks and elections. Such calls are few and
/// long, so each has a task. The task is cancelled when the call ends early.
final class AsyncCall<Request: Message & Sendable, Response: Message & Sendable>: OneRequestCall {
  /// Handles a request. Returns the final response, or nil if all responses were sent through ``AsyncReplies``.
  typealias Body = @Sendable (Request, LockRecipe, AsyncReplies<Response>) async throws(EtcdError) -> Response?

  private let router: ServiceRouter
  let call: ServerCall
  private let body: Body
  private let replies: AsyncReplies<Response>
  private var task: Task<Void, Never>?
  var hasRequest = false

  init(_ router: ServiceRouter, _ call: ServerCall, _ body: @escaping Body) {
    self.router = router
    self.call = call
    self.body = body
    replies = AsyncReplies(call)
  }

  func begin(with message: ByteBuffer) {
    do throws(EtcdError) {
      let request = try Request(message)
      let caller: Caller
      // From here on, errors get the code `unknown`, as in etcd, whose internal client drops the original code.
      do throws(EtcdError) { caller = try router.caller(of: call) } catch {
        return call.finish(GRPCStatus(.unknown, error.message))
      }
      let recipe = LockRecipe(ImpersonatingEtcd(node: router.node, caller: caller))
      let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
      task = Task { [body, replies] in
        do throws(EtcdError) {
          let response = try await body(request, recipe, replies)
          bound.run { call in
            if let response { call.send(response) }
            call.finish()
          }
        } catch {
          bound.run { $0.finish(GRPCStatus(.unknown, error.message)) }
        }
      }
    } catch {
      call.finish(GRPCStatus(error))
    }
  }

  func ended(_ status: GRPCStatus) {
    task?.cancel()
    replies.resume()
  }

  func writable() { replies.resume() }

  /// Aborts the call, because waiting for a lock could delay the shutdown indefinitely.
  func serverWillStop() { call.abort(GRPCStatus(.stopped)) }
}

/// Sends a stream's responses from a task, which waits while the client doesn't read.
final class AsyncReplies<Response: Message & Sendable>: Sendable {
  private struct State {
    var call: ServerCall
    var waiting: CheckedContinuation<Void, Never>?
  }

  private let state: NIOLoopBoundBox<State>

  init(_ call: ServerCall) { state = NIOLoopBoundBox(State(call: call), eventLoop: call.eventLoop) }

  func send(_ response: Response) async {
    await withCheckedContinuation { continuation in
      state.eventLoop.execute { [state] in
        let call = state.value.call
        call.send(response)
        if call.isWritable || call.hasEnded { continuation.resume() } else { state.value.waiting = continuation }
      }
    }
  }

  /// Resumes the task. Called on the event loop.
  func resume() {
    state.value.waiting?.resume()
    state.value.waiting = nil
  }
}

extension ServiceRouter {
  private static func unaryMethod<Request: Message & Sendable, Response: Message & Sendable>(
    _ function: @escaping @Sendable (LockRecipe) -> (Request) async throws(EtcdError) -> Response
  ) -> Method {
    { router, call in
      AsyncCall(router, call) { request, recipe, _ async throws(EtcdError) in try await function(recipe)(request) }
    }
  }

  static let lockMethods: [String: Method] = [
    RPCs.lock.path: unaryMethod(LockRecipe.lock),
    RPCs.unlock.path: unaryMethod(LockRecipe.unlock),
    RPCs.campaign.path: unaryMethod(LockRecipe.campaign),
    RPCs.proclaim.path: unaryMethod(LockRecipe.proclaim),
    RPCs.leader.path: unaryMethod(LockRecipe.leader),
    RPCs.resign.path: unaryMethod(LockRecipe.resign),
    RPCs.observe.path: { router, call in
      AsyncCall(router, call) {
        (request: LeaderRequest, recipe, replies: AsyncReplies<LeaderResponse>) async throws(EtcdError) in
        var leaders = recipe.observe(request)
        defer { leaders.cancel() }
        while true {  // `next()` throws once the call has ended and the task is cancelled.
          let leader = try await leaders.next()
          await replies.send(.with { ($0.header, $0.kv) = (leader.header, leader.kvs[0]) })
        }
      }
    },
  ]
}
