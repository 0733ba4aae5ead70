import Foundation

/// The environment variables of the test process, and of the programs that it starts. They are the same for everyone, so
/// that no test reads a contributor's settings, writes to their home directory or reaches their cluster.
public enum TestEnvironment {
  /// Variables to set for a program. A nil value removes a variable.
  public typealias Changes = [String: String?]

  /// The PATH on which programs are found.
  public static let searchPath = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"

  /// The variable of each timeout of etch and etcdctl, by its flag.
  fileprivate static let timeouts = [
    "--command-timeout": "ETCDCTL_COMMAND_TIMEOUT", "--dial-timeout": "ETCDCTL_DIAL_TIMEOUT",
  ]

  #if canImport(Darwin)
    private static let locale = "en_US.UTF-8"
  #else
    private static let locale = "C.UTF-8"
  #endif

  private static let fixed = [
    "LANG": locale,
    "PAGER": "cat",
    "SHELL": "/bin/sh",
    "TZ": "UTC",
    // Hides this machine's own etcd configuration from --local.
    "ETCH_LOCAL_ROOT": "/dev/null",
    // Debian builds etcd with the defaults of an old Go, which accept more certificates than etcd's own builds do.
    "GODEBUG": "rsa1024min=1,x509negativeserial=0",
  ]

  /// The variables that find programs and libraries, or configure the test run itself.
  private static func isInherited(_ name: String) -> Bool {
    let names = ["PATH", "TMPDIR", "ETCH_PROGRAM", "LD_LIBRARY_PATH", "PYTHONPATH", "PYTHONUSERBASE", "PYENV_VERSION"]
    let prefixes = ["ETCH_TEST_", "SWIFT_", "SWT_", "XCTest", "DYLD_", "LLVM_", "ASAN_", "TSAN_"]
    return names.contains(name) || prefixes.contains(where: name.hasPrefix)
  }

  /// The value of a numeric variable. A mistyped value ends the run, which would otherwise pass with other cases.
  static func number<Number: FixedWidthInteger>(in name: String, atLeast minimum: Number) -> Number? {
    guard let text = ProcessInfo.processInfo.environment[name], !text.isEmpty else { return nil }
    if let number = Number(text), number >= minimum { return number }
    FileHandle.standardError.write(Data("error: \(name) is '\(text)'; use a whole number from \(minimum)\n".utf8))
    exit(EXIT_FAILURE)
  }

  private static let homes = TemporaryFolder.lasting("etch-homes")

  private static func makeHome() -> String {
    let path = homes.file(UUID().uuidString)
    guard mkdir(path, 0o700) == 0 else { fatalError("cannot create \(path): \(String(cString: strerror(errno)))") }
    return path
  }

  /// Replaces this process's variables, for the sessions that run inside it. No other thread may be running yet.
  static func isolateThisProcess() {
    let original = ProcessInfo.processInfo.environment
    for name in original.keys where !isInherited(name) { unsetenv(name) }
    for (name, value) in fixed { setenv(name, value, 1) }
    setenv("HOME", makeHome(), 1)
    // Python finds the packages of `pip install --user` through the home directory.
    if let home = original["HOME"] { setenv("PYTHONUSERBASE", home + "/.local", 0) }
    // `swift test` sets this only if its output isn't a terminal.
    setenv("NO_COLOR", "1", 1)
    // For the examples of `edit`.
    setenv("VISUAL", ScriptedEditor.forExamples, 1)
  }

  /// All variables of a child process, including an empty home directory and timeouts that allow for a busy machine.
  static func variables(forArguments arguments: [String], with changes: Changes) -> [String: String] {
    var variables = ProcessInfo.processInfo.environment.filter { isInherited($0.key) }
    variables.merge(fixed) { $1 }
    variables["HOME"] = makeHome()
    // A test that passes a timeout flag chooses its own timeouts. etcdctl would also reject the flag with its variable.
    let hasTimeoutFlag = arguments.contains { argument in timeouts.keys.contains { argument.contains($0) } }
    if !hasTimeoutFlag {
      for variable in timeouts.values { variables[variable] = "60s" }
    }
    for (name, value) in changes { variables[name] = value }
    return variables
  }
}

extension TestEnvironment.Changes {
  /// Leaves a program its own short timeouts. Use this to test them, or a connection that fails.
  public static var defaultTimeouts: Self {
    Self(uniqueKeysWithValues: TestEnvironment.timeouts.values.map { ($0, nil) })
  }

  public func adding(_ others: Self) -> Self { merging(others) { $1 } }
}
