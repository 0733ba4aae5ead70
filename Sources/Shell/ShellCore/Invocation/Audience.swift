import ShellFlags
import ShellInput
import ShellTerminal

/// Who reads a command's output. This decides the formatting and notes, and a few conveniences such as `get KEY@3`.
package enum Audience: Equatable, Sendable {
  /// A person at a terminal.
  case person
  /// The target of `|`, `>` or `let`. If `atTerminal` is true, a person still reads standard error.
  case pipe(atTerminal: Bool)
  /// A program or file that receives etch's standard output.
  case script
  /// A caller that expects the exact output of etcdctl or etcdutl, even on a terminal, as under `ssh -t`.
  case etcdctl

  package var isPipe: Bool { if case .pipe = self { true } else { false } }
}

// The properties below tell whether a person is present. This is how they differ for four commands run at a terminal:
//
//                                at the prompt                              in a system shell
//                                del -r /a   del -r /a | wc   source FILE   etch del -r /a
//     session.mode == .prompt    yes         yes              yes           no
//     isTypedAtPrompt            yes         yes              no            no
//     asksForConfirmation        yes         yes              no            no
//     personReadsResults         yes         no               yes           yes
//     personReadsMessages        yes         yes              yes           yes
//     personTypesAndReads        yes         no               no            no
//     showsTypedTables           yes         yes              no            no

extension Session {
  /// True if a person has typed the running line at the prompt. Unlike the audience, this can change what a write
  /// does: it decides whether wildcards expand and times count as revisions, and it affects some exit statuses.
  package var isTypedAtPrompt: Bool { mode == .prompt && input.person != nil }
}

extension Invocation {
  package var audience: Audience {
    guard conventions.program == .etch else { return .etcdctl }
    if console.isRedirected {
      return context.isForEtcdctl ? .etcdctl : .pipe(atTerminal: session.console.isTerminal)
    }
    return session.console.isTerminal ? .person : .script
  }

  package var isTypedAtPrompt: Bool { session.isTypedAtPrompt }

  /// True if a person reads standard output, so results can be formatted for a terminal.
  package var personReadsResults: Bool { audience == .person }

  /// True if a person reads standard error, even if the line sends its results to a pipe or a file.
  package var personReadsMessages: Bool {
    switch audience {
    case .person: true
    case .pipe(let atTerminal): atTerminal
    case .script, .etcdctl: false
    }
  }

  /// True if a person has typed the line and reads its results, which may then include extra details.
  package var personTypesAndReads: Bool { personReadsResults && isTypedAtPrompt }

  /// True if etch's own tables have the columns that a typed line gets on the screen, also after a typed `|`.
  package var showsTypedTables: Bool { personTypesAndReads || typedPipeProgram != nil }

  /// The program after a `|` that was typed at the prompt, if the format is simple. Nil for a pipe in an alias,
  /// which may pick a field by its position. A stored pipeline counts, because people try it out before they store it.
  package var typedPipeProgram: String? {
    guard let program = console.typedProgram, isTypedAtPrompt, audience.isPipe, format == .simple, !isHex else {
      return nil
    }
    return program
  }

  /// True if `confirm` would ask the user: for a typed line without `--yes`, or in a full-screen view.
  package var asksForConfirmation: Bool { personToAsk != nil || Question.askInView != nil }

  /// The input from which to read the answer to a question; nil in scripts and with `--yes`.
  var personToAsk: (any LineInput)? {
    guard session.mode == .prompt, !flags[Confirmation.yes] else { return nil }
    return session.input.person
  }
}
