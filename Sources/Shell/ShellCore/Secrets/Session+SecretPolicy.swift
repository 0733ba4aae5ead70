import Essentials
import ShellFlags
import ShellLanguage
import ShellOutput

extension Session {
  package var secretPolicy: SecretPolicy {
    SecretPolicy(showsSecrets: settings.showsSecrets, marks: script[\.secretMarks])
  }

  /// Tells the user about `--show-secrets` if a value was hidden. Called after the output of a command or dry run.
  package func noteHiddenValues() {
    guard console.isTerminal, script[\.hasHiddenValue], program == .etch else { return }
    note(Warning("to see the hidden values, add --\(GlobalFlags.showSecrets.flag.name)", repetition: .once))
  }
}

extension Invocation {
  package var showsSecrets: Bool { given(GlobalFlags.showSecrets) ?? session.settings.showsSecrets }

  package var secretPolicy: SecretPolicy {
    SecretPolicy(showsSecrets: showsSecrets, marks: session.script[\.secretMarks])
  }

  /// True if the caller takes this command's output for a value, so that a mask would be a wrong result. The output of
  /// a loop, a sourced file, a dry run, or a line that has written keys already is a log.
  package var isOutputAResult: Bool {
    audience == .script && session.script[\.isOutputCaptured] && !session.script.hasWritten
      && RunningLoop.current == nil
      && [nil, "-c"].contains(session.script[\.place]?.name) && !session.settings.writes.isDryRun
      && !flags[DryRun.flag]
  }

  package func didHideValue() { session.script[\.hasHiddenValue] = true }

  /// How certain it must be that a value is secret before a result masks it. Only the prompt also hides what merely
  /// looks random, so that a commit hash can be reviewed in a script's preview.
  package var evidenceToHide: SecretEvidence { personTypesAndReads ? .appearance : .token }

  /// Hides the secrets of a command's words in a message that quotes them.
  package func secretMask(for words: [Word]) -> SecretMask {
    SecretMask(words, table: session.table, showsValues: showsSecrets)
  }
}
