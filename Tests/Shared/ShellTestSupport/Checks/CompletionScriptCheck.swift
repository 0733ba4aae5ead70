import Foundation
import TestSupport
import Testing

@testable import ShellHelp

/// Tries the repository's completion scripts.
enum CompletionScriptCheck {
  static let folder = URL(filePath: Repository.file("completions"))
    .standardized

  /// The typed text, and what the line becomes after Tab.
  private static let cases = [
    ("ge", "get"), ("lease g", "lease grant"), ("get --pre", "get --prefix"), ("get -w nd", "get -w ndjson"),
    ("--endpoints 127.0.0.1:1 lease rev", "--endpoints 127.0.0.1:1 lease revoke"),
    ("--endpoints=x lease rev", "--endpoints=x lease revoke"), ("get --write-out=nd", "get --write-out=ndjson"),
    ("ser", "serve"), ("serve --listen-client-u", "serve --listen-client-urls"),
    ("serve --initial-cluster-state ex", "serve --initial-cluster-state existing"),
    ("serve --data-dir x --wal", "serve --data-dir x --wal-dir"), ("compl", "completion"),
    ("completion f", "completion fish"), ("help scri", "help scripts"), ("--context pr", "--context prod"),
    ("--context=pr", "--context=prod"), ("--keep-g", "--keep-going"), ("get /a --data-d", "get /a --data-dir"),
    ("--nodes 3 -- ./run-t", "--nodes 3 -- ./run-tests"), ("-- whoam", "-- whoami"), ("-- cat see", "-- cat seed.etch"),
    ("./see", "./seed.etch"), ("lab ki", "lab kill"), ("memb", "member"), ("-f my", "-f my file.etch"),
    ("-f a -f see", "-f a -f seed.etch"), ("snapshot status see", "snapshot status seed.etch"),
    ("get --max-recv", "get --max-recv"), ("get --run-le", "get --run-le"),
    ("--nodes 1 --echo < see", "--nodes 1 --echo"), ("import f --format cs", "import f --format csv"),
    ("export /a --format cs", "export /a --format cs"),
  ]

  /// Presses Tab in a real shell, in which `etch` only prints its arguments.
  static func complete(in shell: String, after setup: String) async throws {
    let home = TemporaryFolder()
    try home.write("alias prune del --prefix\n  context prod --endpoints a:1\n", to: ".etchrc")
    try home.write("#!/bin/sh\necho \"ARGUMENTS<$*>END\"\n", to: "etch")
    _ = try await home.bash("mkdir member; touch run-tests seed.etch 'my file.etch'; chmod +x etch run-tests")
    let terminal = try PseudoTerminal.run(
      "/bin/sh", arguments: ["-c", "cd && PATH=$HOME:$PATH exec \(shell)"],
      environment: ["HOME": home.path, "SCRIPTS": Self.folder.path], columns: 200)
    try terminal.run(setup)
    for (typed, expected) in Self.cases {
      terminal.type("etch \(typed)\t\n")
      try terminal.wait(for: "ARGUMENTS<")
      // zsh and fish add an equals sign to a flag that takes a value.
      #expect(["\(expected)>END", "\(expected)=>END"].contains(try terminal.wait(for: ">END")), "\(typed)")
    }
  }
}
