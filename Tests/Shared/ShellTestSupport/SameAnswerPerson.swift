import Synchronization

@testable import ShellInput

/// A person who gives the same answer to every question.
final class SameAnswerPerson: LineInput {
  private let answer: String
  private let heard = Mutex<[String]>([])

  init(answer: String) { self.answer = answer }

  var questions: [String] { heard.withLock(\.self) }
  var isTyped: Bool { true }
  var lineNumber: Int { 1 }
  func remainingBytes() async throws -> [UInt8]? { nil }

  func nextLine(prompt: String) async throws -> [UInt8]? {
    heard.withLock { $0.append(prompt) }
    return Array(answer.utf8)
  }
}
