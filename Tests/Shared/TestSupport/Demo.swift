import Foundation

/// LineEditingDemo, the program that the editor's tests type into. It runs with heap checking, because a stray write in libedit
/// otherwise crashes only now and then.
public enum Demo {
  public static let path = Program.built("LineEditingDemo")

  public static let environment = ["DEMO_PROMPT": "demo> "]
    .merging(heapChecking) { $1 }

  public static func shellCommand(environment additions: [String: String] = [:]) -> String {
    let variables = environment.merging(additions) { $1 }.map { "\($0.key)='\($0.value)'" }
    return "env -u TMUX \(variables.joined(separator: " ")) '\(path)'"
  }

  private static var heapChecking: [String: String] {
    #if canImport(Darwin)
      return ["MallocScribble": "1", "MallocGuardEdges": "1", "MallocErrorAbort": "1", "MallocLogFile": "/dev/null"]
    #else
      let checks = ["MALLOC_CHECK_": "3", "MALLOC_PERTURB_": "165"]
      // Since glibc 2.34, the checks need this library. Where it is missing, the loader would complain on the screen.
      let preload = ["LD_PRELOAD": "libc_malloc_debug.so.0"]
      let isInstalled = (try? Program.runBlocking("/bin/sh", ["-c", ":"], environment: preload))?.stderr == []
      if isInstalled { return checks.merging(preload) { $1 } }
      print("libc_malloc_debug.so.0 is not installed, so the line editor's tests may miss heap corruption")
      return checks
    #endif
  }
}
