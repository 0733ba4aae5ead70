import EtcdAPI
import GoText
import Keyspace
import ShellInput
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Invocation {
  package func confirm(_ question: String) async throws { try await confirm(Question(question)) }

  /// Asks the question, except in a script or with `--yes`. Throws if the user declines, which also cancels any lines
  /// that were entered together with this one.
  package func confirm(_ question: Question, otherwise messageIfDeclined: String = Question.declined) async throws {
    if try await isConfirmed(question) { return }
    console.writeErrorLine(messageIfDeclined)
    throw ExitAfterReport(status: ExitStatus.error, message: messageIfDeclined)
  }

  /// Asks for confirmation if leaving the embedded node would lose its keys.
  package func confirmLeaving() async throws {
    guard asksForConfirmation, let loss = await session.lossOnLeaving() else { return }
    let kind = session.node.isInMemory ? "in-memory" : "embedded"
    try await confirm(Question("\(loss). Continue?"), otherwise: "still using the \(kind) node")
  }

  /// Asks for confirmation if switching clusters would lose the embedded node's keys or disconnect its clients.
  package func confirmSwitching() async throws {
    try session.checkScriptMayLeaveNode()
    let urls = session.node.urls.joined(separator: ",")
    if urls.isEmpty { return try await confirmLeaving() }
    guard asksForConfirmation else {
      return inform("connecting stops the embedded node, which serves clients at \(urls)")
    }
    let loss = await session.lossOnLeaving().map { "\($0). " } ?? ""
    try await confirm(
      Question("\(loss)Clients at \(urls) will be disconnected. Continue?"), otherwise: "still using the embedded node")
  }

  private func isConfirmed(_ question: Question) async throws -> Bool {
    if let asker = Question.askInView { return await asker.ask(question) }
    guard let person = personToAsk else { return true }
    question.facts.forEach(tell)
    while true {
      // The line editor's prompt is a single line, so print the earlier lines of a wrapped question separately.
      var lines = session.console.fitted("\(question.text.escapingControls) \(question.choices) ").split(
        separator: "\n", omittingEmptySubsequences: false)
      let prompt = String(lines.removeLast())
      for line in lines { tell(String(line)) }
      console.flush()
      guard let typed = try await person.nextAnswer(to: prompt) else { return false }
      let answer = String(decoding: typed, as: UTF8.self).trimmingWhitespace().lowercased()
      if answer.isEmpty { return question.isYesByDefault }
      if let answer = Answer(answer) { return answer.isYes }
      if answer == "l", let listAll = question.listAll {
        try await page(listAll)
      } else {
        // Ask again instead of assuming no: the line may be part of a paste, whose remaining lines would then run.
        tell(question.listAll == nil ? "answer y or n" : "answer y or n, or l to list all keys")
      }
    }
  }

  /// Prints a line that belongs to a question. The person sees it even if a file, a program or a view gets the output.
  package func tell(_ line: String) {
    if audience.isPipe || divertedOutput != nil { return session.console.writeAtOnce(line + "\n") }
    // Flush first, so that the question doesn't open a pager.
    console.flush()
    console.writeRaw(line + "\n")
  }

  private func page(_ list: @escaping @Sendable ((String) -> Void) async throws -> Void) async throws {
    guard personReadsResults, divertedOutput == nil, session.settings.isPaging, let page = Page(on: session.console)
    else { return try await list(tell) }
    var failure: (any Error)?
    do {
      try await page.run(on: session.node.executor) {
        try await list { page.write(Array("\($0)\n".utf8), toErrors: false) }
      }
    } catch {
      failure = error
    }
    await page.end()
    if let failure { throw failure }
  }
}

extension Session {
  /// A warning about the keys that would be lost by leaving the current node; nil if there are none.
  package func lossOnLeaving() async -> String? {
    guard node.isInMemory || node.hasLostDataDirectory else { return nil }
    let request = RangeRequest(KeyRange.all) {
      $0.countOnly = true
      $0.serializable = true  // Works even if an embedded cluster has no quorum.
    }
    let counted = await CommandTimeout.$current.withValue(.seconds(1)) { try? await node.wholeCluster.range(request) }
    if counted?.count == 0 { return nil }
    // Omit the number if counting failed, as it does without a running node or the permission to read all keys.
    let keys = counted.map { keyCount(Int($0.count)) } ?? "keys"
    if node.isInMemory { return "The in-memory node and its \(keys) will be lost" }
    return "The node has lost its data directory, so its \(keys) may be lost"
  }
}

extension Session.Node {
  /// True if every running member has lost its data directory. Stopped members are ignored, as their data is older.
  fileprivate var hasLostDataDirectory: Bool {
    guard dataDirectory != nil else { return false }
    let lostCount = etcd.embeddedStorageFailures.count { $0.error.message == StorageFailure.lostDirectory }
    let runningCount = lab?.members.count { $0.condition == .up || $0.condition == .paused } ?? 1  // 1: a single node.
    return lostCount > 0 && lostCount >= runningCount
  }
}
