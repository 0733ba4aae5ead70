import EtcdAPI
import EtcdState
import Platform

/// Measures each response that can have many keys before it is built, and refuses the request if it doesn't fit.
/// ``NodeWatch`` does the same for events.
extension EtcdNode {
  /// The copies of a response that exist at once: the message, and its encoding or the text that the shell prints.
  static let copiesOfResponse = 2

  /// Completes with the response that `build` makes, if the memory has room for `bytes`. The room stays reserved until
  /// `then` returns, so that it can encode the response.
  func respond<Response>(_ then: (Result<Response, EtcdError>) -> Void, using bytes: Int, _ build: () -> Response) {
    do throws(EtcdError) {
      withExtendedLifetime(try claimMemory(bytes)) { then(.success(build())) }
    } catch {
      then(.failure(error))
    }
  }

  /// Reserves memory for the reply to a command, and then calls `begin`. Refusing a write now, before it is logged,
  /// keeps the previous values that its client has asked for.
  func reserveReply<Response>(
    to command: LogCommand, by caller: Caller, then: @escaping Completion<Response>,
    begin: @escaping @Sendable (ReplyDemand, @escaping Completion<Response>) -> Void
  ) {
    guard command.mayReturnSeveralKeys else { return begin(.small, then) }
    let reserve: @Sendable (Int) -> Void = { [self] size in
      do throws(EtcdError) {
        let claim = try claimMemory(Self.copiesOfResponse * size)
        begin(.reserved(size)) { result in withExtendedLifetime(claim) { then(result) } }
      } catch {
        then(.failure(error))
      }
    }
    if let size = stateMachine.memoryByteCountIfQuick(ofReplyTo: command, by: caller) { return reserve(size) }
    runtime.run(on: .reads) { [self] in
      reserve((try? stateMachine.snapshot())?.memoryByteCount(ofReplyTo: command, by: caller) ?? 0)
    }
  }

  /// Reserves memory for a response or for events. Logs and counts a refusal.
  func claimMemory(_ bytes: Int) throws(EtcdError) -> MemoryBudget.Claim {
    if bytes <= MemoryBudget.smallBytes { return .small }  // Spares a short script looking up the memory.
    if let claim = configuration.responseMemory().claim(bytes) { return claim }
    metrics.oversizedResponses.add()
    logger.warning("refused a response that doesn't fit in memory", metadata: ["needed-bytes": "\(bytes)"])
    throw .noMemoryForResponse
  }
}
