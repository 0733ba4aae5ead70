import Foundation
import TestSupport

/// Ways to run a transcript.
enum TranscriptRun {
  /// Runs it as a script: a single process gets each command after the previous one has finished.
  ///
  /// - Parameter node: the flags that choose the node.
  static func script(_ transcript: Transcript, _ node: [String]) async throws -> [Outcome] {
    try await withCheckedThrowingContinuation { continuation in
      Thread { continuation.resume(with: Result { try runScript(transcript, node) }) }.start()
    }
  }

  private static func runScript(_ transcript: Transcript, _ node: [String]) throws -> [Outcome] {
    let shell = try Conversation(Program.etch, node + ["--keep-going"], environment: environment)
    var variables = Variables()
    var outcomes: [Outcome] = []
    for step in transcript.steps {
      let marker = "@@@ \(step.number)\n"
      let received: [UInt8]
      do {
        try shell.write("\(variables.replace(in: step.command))\n\(step.input)-w simple echo '\(marker.dropLast())'\n")
        received = try shell.answer { $0.suffix(marker.utf8.count).elementsEqual(marker.utf8) }
      } catch {
        throw Program.Failure("\(transcript.name):\(step.number): `\(step.command)`: \(error)")
      }
      let outcome = Outcome(step: step, stdout: received.dropLast(marker.utf8.count))
      outcomes.append(outcome)
      variables.keepID(of: step, from: outcome.text)
    }
    try shell.end()
    return named(outcomes, variables)
  }

  /// Runs each command as a one-shot, in a process of its own. The first word of `program` is the program, the others are
  /// its flags.
  static func oneShots(_ transcript: Transcript, _ program: [String]) async throws -> [Outcome] {
    var variables = Variables()
    var outcomes: [Outcome] = []
    for step in transcript.steps {
      // Words are split as in a POSIX shell, so let one do it.
      let command = variables.replace(in: step.command)
      let output = try await Program.run(
        "sh", ["-c", "exec \"$@\" \(command)", "sh"] + program, environment: environment, input: Array(step.input.utf8))
      let outcome = Outcome(step: step, stdout: output.stdout, stderr: output.errorText, status: output.status)
      outcomes.append(outcome)
      variables.keepID(of: step, from: outcome.text)
    }
    return named(outcomes, variables)
  }

  private static func named(_ outcomes: [Outcome], _ variables: Variables) -> [Outcome] {
    outcomes.map { outcome in
      guard String(validating: outcome.stdout, as: UTF8.self) != nil else { return outcome }
      var outcome = outcome
      outcome.stdout = Array(variables.name(in: outcome.text).utf8)
      return outcome
    }
  }

  /// Includes an editor that needs no input.
  private static let environment = ["VISUAL": ScriptedEditor.forExamples]
}
