import EtcdAPI

/// Runs `work` for all inputs at the same time, and returns the results in the same order.
public func concurrently<Input: Sendable, Output: Sendable>(
  _ inputs: [Input], _ work: @escaping @Sendable (Input) async throws -> Output
) async throws -> [Output] {
  try await withChildTasks { children in
    let started = inputs.map { input in children.start { try await work(input) } }
    var outputs: [Output] = []
    for child in started { outputs.append(try await child.value()) }
    return outputs
  }
}
