import EtcdAPI

/// Runs `ask` for all elements concurrently, and returns the results in the same order.
package func askAll<Question: Sendable, Answer: Sendable>(
  _ questions: [Question], _ ask: @escaping @Sendable (Question) async -> Answer
) async -> [Answer] {
  await withTaskGroup(of: (Int, Answer).self) { group in
    for (index, question) in questions.enumerated() { group.addTask { (index, await ask(question)) } }
    var answers: [(index: Int, answer: Answer)] = []
    for await answer in group { answers.append(answer) }
    return answers.sorted { $0.index < $1.index }.map(\.answer)
  }
}

/// Like ``askAll(_:_:)``, but throws the error of the first element that fails.
package func askAll<Question: Sendable, Answer: Sendable>(
  orFail questions: [Question], _ ask: @escaping @Sendable (Question) async throws(EtcdError) -> Answer
) async throws(EtcdError) -> [Answer] {
  let results = await askAll(questions) { question in
    await outcome { () async throws(EtcdError) in try await ask(question) }
  }
  return try results.map { result throws(EtcdError) in try result.get() }
}

/// Runs a write in a task that Ctrl-C doesn't cancel, because only the response tells whether it was applied.
func uncancelledOutcome<Answer: Sendable>(
  of call: @escaping @Sendable () async throws(EtcdError) -> Answer
) async -> Result<Answer, EtcdError> {
  await Task { await outcome(of: call) }.value
}

extension Array {
  /// The elements in order, in groups of at most `size`.
  package func chunks(of size: Int) -> [[Element]] {
    stride(from: 0, to: count, by: size).map { Array(self[$0..<Swift.min($0 + size, count)]) }
  }
}
