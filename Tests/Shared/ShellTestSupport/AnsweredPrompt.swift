import EtcdAPI
import EtcdServer
import Synchronization
import TestSupport

@testable import KeyCommands
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellSyntax

/// A prompt whose user gives prepared answers, and then says no.
final class AnsweredPrompt: Sendable {
  final class Person: LineInput {
    let answers = Mutex<[String]>([])
    let questions = Mutex<[String]>([])
    let meanwhile = Mutex<(@Sendable () async throws -> Void)?>(nil)

    var isTyped: Bool { true }
    var lineNumber: Int { 1 }
    func remainingBytes() async throws -> [UInt8]? { nil }

    func nextLine(prompt: String) async throws -> [UInt8]? {
      questions.withLock { $0.append(prompt) }
      try await meanwhile.withLock { $0.take() }?()
      return Array(answers.withLock { $0.isEmpty ? "n" : $0.removeFirst() }.utf8)
    }
  }

  let etcd: EtcdNode
  let person = Person()
  let captured: CapturedSession

  init(keys: [String] = []) async throws {
    etcd = try EtcdNode.boot()
    for key in keys { _ = try await etcd.put(PutRequest(key, "1")) }
    captured = CapturedSession(etcd, mode: .prompt, isTerminal: true, input: person)
    captured.session.change { $0.isPaging = false }
  }

  /// - Returns: the output, the questions, the notes and the errors.
  @discardableResult
  func type(_ lines: String, answering answers: String...) async throws -> String {
    let (output, errors) = (captured.sink.output.count, captured.sink.errors.count)
    person.answers.withLock { $0 = answers }
    var failures = ""
    for statement in try Tokenizer.statements(in: lines) {
      do {
        try await captured.session.run(statement)
      } catch is ExitAfterReport {
      } catch {
        failures += "Error: \(ShellError(any: error).inOwnWords.text())\n"
      }
    }
    let questions = person.questions.withLock { exchange(&$0, with: []) }.map { $0 + "\n" }.joined()
    return captured.sink.output.dropFirst(output) + questions + captured.sink.errors.dropFirst(errors) + failures
  }

  var contents: [String] {
    get async throws {
      try await etcd.range(RangeRequest(.all)).kvs.map {
        String(decoding: $0.key + "=".utf8 + $0.value, as: UTF8.self)
      }
    }
  }
}
