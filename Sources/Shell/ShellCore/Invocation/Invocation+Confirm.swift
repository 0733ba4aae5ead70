import EtcdAPI
import GoText
import Keyspace
import ShellLanguage
import ShellOutput

/// `--yes`, for commands that ask before they do harm.
package enum Confirmation {
  package static let yes = Flag.bool("yes", short: "y", "do not ask")
}

extension Invocation {
  /// True if a person will be asked. The facts for a question need not be gathered otherwise.
  package var asks: Bool { person != nil }

  /// Asks the user at a prompt, unless `--yes` was given. Returns true in a script, which is never asked.
  package func isConfirmed(_ question: String) async throws -> Bool {
    guard let person else { return true }
    // A long question is wrapped between words. The line editor shows a prompt of one line.
    var lines = console.fitted(question.escapingControls + " [y/N] ").split(
      separator: "\n", omittingEmptySubsequences: false)
    let prompt = String(lines.removeLast())
    for line in lines { tell(String(line)) }
    console.flush()
    let answer = try await person.nextLine(prompt: prompt) ?? []
    return Answer(String(decoding: answer, as: UTF8.self))?.isYes == true
  }

  /// Prints a line that belongs to a question. The person sees it even if a file or a program gets the output.
  package func tell(_ line: String) {
    if audience.isPipe { session.console.writeAtOnce(line + "\n") } else { console.writeLine(line) }
  }

  /// Asks before an in-memory node is left with the keys that it holds.
  package func isLeavingConfirmed() async throws -> Bool {
    guard asks, let loss = await session.lossOnLeaving() else { return true }
    return try await isConfirmed("\(loss). continue?")
  }

  /// The person to ask; nil in scripts and with `--yes`.
  private var person: (any LineInput)? {
    session.conventions.asksQuestions && !flags[Confirmation.yes] ? session.input.person : nil
  }
}

extension Session {
  /// A sentence on the keys that end with the node in use; nil if none do.
  package func lossOnLeaving() async -> String? {
    guard node.isInMemory else { return nil }
    let all = KeyRange.all
    // An embedded cluster may have no quorum.
    let request = RangeRequest(all) { ($0.countOnly, $0.serializable) = (true, true) }
    let found = await CommandTimeout.$current.withValue(.seconds(1)) { try? await etcd.range(request) }
    guard let count = found?.count, count > 0 else { return nil }
    return "this loses the in-memory node and its \(keyCount(Int(count)))"
  }
}

/// An answer to a yes-or-no question.
package enum Answer: String {
  case y, yes, n, no

  package init?(_ line: String) { self.init(rawValue: line.trimmingBlanks().lowercased()) }

  package var isYes: Bool { self == .y || self == .yes }
}
