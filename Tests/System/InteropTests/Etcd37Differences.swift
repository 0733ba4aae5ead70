import TestSupport

extension RealEtcd {
  /// A new member of 3.7 serves clients before it has raised its storage version, which status and snapshots show.
  func awaitStorageVersion() async throws {
    guard release == .v37 else { return }
    try await eventually {
      try await etcdctl("endpoint", "status", "-w", "json").text.contains(#""storageVersion":"3.7.0""#)
    }
  }
}

extension RealEtcd.Release {
  /// Rewrites the output of this release's etcdctl or etcdutl where etch keeps the earlier form on purpose.
  func withKeptForms(_ output: [UInt8]) -> [UInt8] {
    guard self == .v37, var text = String(validating: output, as: UTF8.self) else { return output }
    // Scripts cut tables at the bars of 3.5 and 3.6.
    text.replace(/[┌┬┐├┼┤└┴┘]/, with: "+")
    text.replace("─", with: "-")
    text.replace("│", with: "|")
    // `jq '.Events[]'` fails on null.
    text.replace(#""Events":null"#, with: #""Events":[]"#)
    // The blanks in this line come from Go's protobuf library, which varies them from build to build.
    text.replace(/(memberID:\d+) +(alarm:[A-Z]+)\n/) { "\($0.1) \($0.2) \n" }
    // Words are checked before the server's release is known.
    text.replace("expects one argument <filename>", with: "expects one argument")
    return Array(text.utf8)
  }

  func withKeptForms(_ outcomes: [Outcome]) -> [Outcome] {
    outcomes.map { outcome in
      var outcome = outcome
      outcome.stdout = withKeptForms(outcome.stdout)
      outcome.stderr = String(decoding: withKeptForms(Array(outcome.stderr.utf8)), as: UTF8.self)
      // Since 3.6 only etcdutl has this command, and etcdctl shows its help. etch still runs it.
      if self == .v37, outcome.step.command == "snapshot status /nosuch" { outcome.status = 1 }
      return outcome
    }
  }
}
