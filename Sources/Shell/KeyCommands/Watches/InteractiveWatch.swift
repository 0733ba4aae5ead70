import EtcdAPI
import ShellCore
import ShellLanguage

/// `watch -i`: reads lines that start watches, and prints their events as they come.
///
///     watch --prefix /app/     starts a watch
///     progress                 asks each watch for its current revision
struct InteractiveWatch {
  let invocation: Invocation

  /// - Throws: at the end of the input, like etcdctl.
  func run() async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      defer { group.cancelAll() }
      var streams: [WatchStream] = []
      while let line = try await invocation.session.input.nextLine(prompt: "watch> ") {
        let text = String(decoding: line, as: UTF8.self)
        let words: [Word]
        do throws(ShellError) {
          words = try RequestLine(line).words()
        } catch {
          refuse(text, error.message)
          continue
        }
        switch words.first?.text {
        case "watch":
          do {
            let watch = try await begin(words)
            streams.append(watch.stream)
            group.addTask { try await watch.follow() }
          } catch {
            refuse(text, ShellError(any: error).message)
          }
        case "progress": for stream in streams { try await stream.requestProgress() }
        case nil: invocation.console.writeErrorLine("Invalid command: \(text) (watch and progress supported)")
        default: refuse(text, "only support watch")
        }
      }
      throw ShellError("error reading watch request line: EOF", status: ExitStatus.invalidInput)
    }
  }

  private func refuse(_ line: String, _ reason: String) {
    invocation.console.writeErrorLine("Invalid command \(line) (\(reason))")
  }

  private func begin(_ words: [Word]) async throws -> OpenWatch {
    let session = invocation.session
    var parsed = try session.table.parse(words)
    if parsed.leadingWordCount == 0 {
      // A line without a key inherits the key of `watch -i` itself, which ETCDCTL_WATCH_KEY can supply.
      parsed.words = invocation.words + parsed.words
      parsed.wordsBeforeDashes = parsed.wordsBeforeDashes.map { $0 + invocation.words.count }
    }
    let line = try await invocation.nested(parsed)
    try line.rejectSettleFlagInInteractiveMode()
    var options = try WatchOptions(line)
    options.only = options.only ?? invocation[WatchFlags.only]
    var watch = try await OpenWatch.start(options.request(for: line), options, line)
    watch.showsProgress = true
    return watch
  }
}
