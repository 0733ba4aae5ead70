import Essentials
import ShellFlags
import ShellLanguage
import ShellOutput

extension Session {
  package var secretPolicy: SecretPolicy {
    SecretPolicy(showsSecrets: settings.showsSecrets, markedKeys: script[\.secretKeys])
  }

  /// Called after the output of a command or a dry run.
  package func noteHiddenValues() {
    guard console.isTerminal, script[\.hasHiddenValue], program == .etch else { return }
    note(Warning("to see the hidden values, add --\(GlobalFlags.showSecrets.flag.name)", repetition: .once))
  }
}

extension Invocation {
  package var showsSecrets: Bool { given(GlobalFlags.showSecrets) ?? session.settings.showsSecrets }

  package var secretPolicy: SecretPolicy {
    SecretPolicy(showsSecrets: showsSecrets, markedKeys: session.script[\.secretKeys])
  }

  package func didHideValue() { session.script[\.hasHiddenValue] = true }

  /// Marks a key as secret if a value for it was built from a secret variable.
  package func markSecret(_ key: some Sequence<UInt8>, ifIn value: Word?) {
    if let value, value.hasSecretVariable { session.script.markSecret(key, containing: value.secretValues) }
  }

  /// The same for a value that is only a part of the words. YAML may have cut the secret short.
  package func markSecret(_ key: Data, if value: Data, isFrom words: ArraySlice<Word>) {
    let secrets = words.flatMap(\.secretValues).filter {
      value.contains($0) || $0.starts(with: value) && " \t\r\n,".utf8.contains($0.dropFirst(value.count).first ?? 0)
    }
    if !secrets.isEmpty { session.script.markSecret(key, containing: secrets) }
  }

  /// True if the output of the inner command may be built from a secret variable.
  package var isInnerResultSecret: Bool {
    (inner?.layers ?? []).contains { parsed in
      let systemLine = parsed.command.runsSystemLine ? parsed.words.first?.text : parsed.redirection?.systemText
      if systemLine.map(session.variables.hasSecret) == true { return true }
      if parsed.command.syntax == .literal { return parsed.words.contains(where: \.hasSecretVariable) }
      let selectsMany = parsed.flags[Scope.prefix] || parsed.flags[Scope.directory] || parsed.effects.contains(.backsUp)
      return parsed.words.map { viewpoint.key($0.bytes) }.contains { name in
        selectsMany ? session.script[\.secretKeys].keys.contains { $0.starts(with: name) } : secretPolicy.isMarked(name)
      }
    }
  }

  /// Hides the secrets of a command's words in a message that quotes them.
  package func secretMask(for words: [Word]) -> SecretMask {
    SecretMask(words, table: session.table, showsValues: showsSecrets)
  }
}
