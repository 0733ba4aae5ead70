import EtcdAPI

/// Asks all questions at once, and returns the answers in the order of the questions.
func askAll<Question: Sendable, Answer: Sendable>(
  _ questions: [Question], _ ask: @escaping @Sendable (Question) async -> Answer
) async -> [Answer] {
  await withTaskGroup(of: (Int, Answer).self) { group in
    for (index, question) in questions.enumerated() { group.addTask { (index, await ask(question)) } }
    var answers: [(index: Int, answer: Answer)] = []
    for await answer in group { answers.append(answer) }
    return answers.sorted { $0.index < $1.index }.map(\.answer)
  }
}

/// Like ``askAll(_:_:)``, but throws the error of the first question that has no answer.
func askAll<Question: Sendable, Answer: Sendable>(
  orFail questions: [Question], _ ask: @escaping @Sendable (Question) async throws(EtcdError) -> Answer
) async throws(EtcdError) -> [Answer] {
  let results = await askAll(questions) { question -> Result<Answer, EtcdError> in
    do throws(EtcdError) { return .success(try await ask(question)) } catch { return .failure(error) }
  }
  return try results.map { result throws(EtcdError) in try result.get() }
}
