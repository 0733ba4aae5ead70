import Foundation
import Testing

/// A session that is typed at a terminal, read from a text file. README.md describes the format.
struct TerminalSession: Sendable, CustomTestStringConvertible {
  enum Action: Sendable, Equatable {
    /// Runs a command, and waits for its end.
    case run(String)
    /// Starts a command in the background, as job %1, %2 and so on.
    case start(String, job: Int)
    /// Writes a line to a job's standard input.
    case write(String, job: Int)
    case awaitLines(Int, job: Int)
    case awaitText(String, job: Int)
    /// Sends a signal to a job, if given, and waits for its end.
    case end(signal: String?, job: Int)
  }

  struct Step: Sendable {
    /// The line number in the file.
    var number: Int
    var text: String
    var action: Action
  }

  let name: String
  /// The flags of each server; at least one server.
  let servers: [[String]]
  let steps: [Step]

  static let all: [TerminalSession] = {
    let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent("etcdctl")
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return names.filter { $0.hasSuffix(".txt") }.sorted().map { name in
      guard let text = try? String(contentsOf: folder.appendingPathComponent(name), encoding: .utf8) else {
        fatalError("cannot read \(name)")
      }
      return TerminalSession(name: name, text: text)
    }
  }()

  /// The number of times that the session runs etcdctl.
  var invocations: Int {
    steps.reduce(0) { $0 + $1.text.matches(of: /\betcdctl\b/).count }
  }

  init(name: String, text: String) {
    self.name = name
    var servers: [[String]] = []
    var steps: [Step] = []
    var jobs = 0
    for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
      if line.hasPrefix("#") { continue }
      if let typed = line.wholeMatch(of: /\$ (.*)/)?.1 {
        let typed = String(typed)
        if let flags = typed.wholeMatch(of: /etcd( .*)? &/)?.1 {
          servers.append(flags.split(separator: " ").map(String.init))
        } else if typed.hasPrefix("etcd &") {
          servers.append([])
        } else if typed.hasSuffix(" &") {
          jobs += 1
          steps.append(Step(number: index + 1, text: typed, action: .start(String(typed.dropLast(2)), job: jobs)))
        } else {
          steps.append(Step(number: index + 1, text: typed, action: .run(typed)))
        }
      } else if let (_, job, words) = line.wholeMatch(of: /%(\d+) (.*)/)?.output {
        guard let action = Self.action(String(words), job: Int(job)!) else {
          fatalError("\(name):\(index + 1): cannot read '\(line)'")
        }
        steps.append(Step(number: index + 1, text: String(line), action: action))
      } else if case .run(let command)? = steps.last?.action {
        // Another line of the same command, usually of a here-document.
        steps[steps.count - 1].action = .run("\(command)\n\(line)")
        if !line.isEmpty { steps[steps.count - 1].text += "\n\(line)" }
      }
    }
    self.servers = servers.isEmpty ? [[]] : servers
    self.steps = steps
  }

  private static func action(_ words: String, job: Int) -> Action? {
    if words.hasPrefix("< ") { return .write(String(words.dropFirst(2)), job: job) }
    if let count = words.wholeMatch(of: /prints (\d+) lines?/)?.1 { return .awaitLines(Int(count)!, job: job) }
    if let text = words.wholeMatch(of: /prints "(.*)"/)?.1 { return .awaitText(String(text), job: job) }
    return switch words {
    case "ends": .end(signal: nil, job: job)
    case "is interrupted": .end(signal: "INT", job: job)
    case "is terminated": .end(signal: "TERM", job: job)
    default: nil
    }
  }

  var testDescription: String { name }
}
