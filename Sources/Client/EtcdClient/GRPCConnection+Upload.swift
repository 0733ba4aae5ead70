import GRPCWire
import NIOCore

extension GRPCConnection {
  private static let uploadCheckInterval = Duration.milliseconds(250)

  /// Makes a unary call whose timeout restarts while the request is still being uploaded. The server gets no deadline.
  func upload(
    path: String, metadata: Authenticator.Metadata, message: ByteBuffer, timeout: Duration
  ) async throws(GRPCStatus) -> ByteBuffer {
    typealias Outcome = Result<ByteBuffer, GRPCStatus>
    let outcome = await withTaskGroup(of: Outcome.self) { group -> Outcome in
      group.addTask { [self] in
        do throws(GRPCStatus) {
          return .success(try await unary(path: path, metadata: metadata, message: message))
        } catch {
          return .failure(error)
        }
      }
      group.addTask { [self] in
        do { try await waitUntilStalled(for: timeout) } catch { return .failure(.cancelledLocally) }
        return .failure(.deadlineExceeded)
      }
      defer { group.cancelAll() }
      return await group.next()!
    }
    return try outcome.get()
  }

  private func waitUntilStalled(for timeout: Duration) async throws {
    var deadline = ContinuousClock.now + timeout
    while .now < deadline {
      try await Task.sleep(until: min(deadline, .now + Self.uploadCheckInterval))
      if await isUploading(acknowledgedInLast: Self.uploadCheckInterval) { deadline = .now + timeout }
    }
  }
}
