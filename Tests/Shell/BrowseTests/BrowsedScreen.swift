import EtcdAPI
import LineEditing
import TestSupport
import Testing

@testable import Browse
@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTerminal

/// `browse` without a terminal: keys go in, and the screen comes out as text.
final class BrowsedScreen {
  private(set) var browser: Browser
  private let cluster: BrowsedCluster
  private let answers = AsyncStream<Browser.Answer>.makeStream()
  private var arriving: AsyncStream<Browser.Answer>.Iterator
  /// The requests that have not been answered, without watches, which go on.
  private var openRequests = 0
  private var tasks: [Task<Void, Never>] = []

  init(_ directory: String, of session: Session, columns: Int = 80, rows: Int = 24) async throws {
    let parsed = try session.table.parse([Word("browse")])
    cluster = BrowsedCluster(
      Invocation(parsed, session: session, viewpoint: session.viewpoint, console: session.console, etcd: session.etcd))
    let revision = session.viewpoint.revision
    browser = Browser(
      directory.data, place: .init(name: "test", isReadOnly: session.settings.isReadOnly),
      at: revision == 0 ? nil : revision)
    arriving = answers.stream.makeAsyncIterator()
    await send(.size(columns: columns, rows: rows))
  }

  deinit { for task in tasks { task.cancel() } }

  var lines: [String] { browser.lines.map { $0.text.trimmingTrailingWhitespace } }

  var text: String { lines.joined(separator: "\n") }

  /// True if a command waits for an answer.
  var isAsking: Bool { if case .asking = browser.mode { true } else { false } }

  /// Types keys that arrive together, before any answer.
  func burst(_ keys: String) async {
    for scalar in keys.unicodeScalars { take(.key(.scalar(scalar))) }
    await send(.time(browser.time))
  }

  /// Handles an input and all answers that it leads to.
  func send(_ input: ScreenInput<Browser.Answer>) async {
    take(input)
    while openRequests > (isAsking ? 1 : 0), !Task.isCancelled { await takeAnswer() }
  }

  func type(_ keys: String) async { for scalar in keys.unicodeScalars { await send(.key(.scalar(scalar))) } }

  /// Takes answers until the screen shows what is wanted, or the test's time limit cancels it.
  func wait(until isWanted: (BrowsedScreen) -> Bool) async {
    while !isWanted(self), !Task.isCancelled { await takeAnswer() }
  }

  private func takeAnswer() async {
    guard let answer = await arriving.next() else { return }
    if case .reply(let request, _) = answer {
      if case .watch = request {} else { openRequests -= 1 }
    }
    take(.answer(answer))
  }

  private func take(_ input: ScreenInput<Browser.Answer>) {
    for request in browser.handle(input) {
      if case .watch = request {} else { openRequests += 1 }
      tasks.append(
        Task { [cluster, answers] in
          await cluster.perform(request, lendTerminal: { try await $0() }) { answers.continuation.yield($0) }
        })
    }
  }
}

extension String {
  fileprivate var trimmingTrailingWhitespace: String {
    var text = self
    while text.last == " " { text.removeLast() }
    return text
  }
}
