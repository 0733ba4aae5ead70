import Essentials
import EtcdAPI
import EtcdClient
import ShellLanguage

/// Reads any number of files on an SSH host with one command. Switches to `sudo -n` once permission has been denied.
struct SSHFileReader: HostFileReader {
  typealias Runner = (_ words: [String]) async throws -> (output: [UInt8], errors: String)

  let sshDestination: String?
  private let run: Runner
  private let report: (String) -> Void
  private(set) var usesSudo = false

  init(destination: String, report: @escaping (String) -> Void, run: @escaping Runner) {
    sshDestination = destination
    self.report = report
    self.run = run
  }

  /// Separates the script's output from whatever the user's login scripts print.
  private static let marker = "etch-file:"

  /// A shell script that prints one line for each file argument: the marker, followed by `missing`, `denied`,
  /// `special` or `regular:MODE:OWNER:GROUP:USER:SUDO_USER:BASE64`.
  ///
  /// It tries GNU `stat`, then BSD `stat`. It is a single line without `!`, so that it passes through any login shell.
  private static let script = """
    echo; user=$(id -un); for file; do printf \(marker); \
    if [ -f "$file" ] && [ -r "$file" ]; then { \
    printf "regular:%s:%s:%s:" "$(stat -L -c %a:%U:%G /dev/stdin 2>/dev/null || stat -f %Lp:%Su:%Sg)" \
    "$user" "$SUDO_USER"; head -c \(HostFile.sizeLimit.bytes + 1) | base64 | tr -d "[:space:]"; } < "$file"; echo; \
    elif [ -f "$file" ]; then echo denied; \
    elif [ -e "$file" ]; then echo special; \
    else case $(LC_ALL=C ls -dL -- "$file" 2>&1) in *"Permission denied") echo denied;; *) echo missing;; esac; \
    fi; done
    """

  mutating func read(_ paths: [String]) async throws -> [HostFile] {
    let files = try await runScript(paths)
    guard !usesSudo, files.contains(where: \.isDenied) else { return files }
    usesSudo = true
    report("using `sudo -n` on \(hostName) to read etcd's configuration and certificates")
    return try await runScript(paths)
  }

  func paths(matching patterns: [String]) async throws -> [String] {
    // The unquoted `$@` expands the wildcards, and the empty IFS keeps it from splitting paths at spaces.
    let script = #"echo; IFS=; for file in $@; do [ -e "$file" ] && echo "\#(Self.marker)$file"; done"#
    let output = try await run(sudo + ["sh", "-c", script, "sh"] + patterns).output
    let lines = String(decoding: output, as: UTF8.self).split(whereSeparator: \.isNewline)
    return lines.filter { $0.hasPrefix(Self.marker) }.map { String($0.dropFirst(Self.marker.count)) }
  }

  private var sudo: [String] { usesSudo ? ["sudo", "-n"] : [] }

  private func runScript(_ paths: [String]) async throws -> [HostFile] {
    let result = try await run(sudo + ["sh", "-c", Self.script, "sh"] + paths)
    let lines = String(decoding: result.output, as: UTF8.self).split(whereSeparator: \.isNewline)
    let files = lines.filter { $0.hasPrefix(Self.marker) }.compactMap(Self.file)
    if files.count == paths.count { return files }
    let errors = result.errors.split(whereSeparator: \.isNewline).suffix(3).joined(separator: "; ")
    var remedy = """
      log in as a user who can run `sh`, or copy the certificates to this machine and replace --local with --cacert, \
      --cert and --key
      """
    var commands: [SuggestedCommand] = []
    if usesSudo {
      remedy = """
        log in as root or as a user who can run sudo without a password. Or, if etch is installed on the host, run it \
        there, where sudo can ask for your password
        """
      commands = [.system("ssh -t \(hostName) sudo etch --local")]
    }
    throw ShellError.badArguments(
      "cannot read etcd's configuration on \(hostName)",
      cause: errors.isEmpty ? "the host did not return the files" : errors.escapingControls,
      remedy: remedy, run: commands)
  }

  private static func file(from line: Substring) -> HostFile? {
    switch line.dropFirst(marker.count) {
    case "missing": return .missing
    case "denied": return .denied
    case "special": return .special
    case let text:
      let fields = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
      guard fields.count == 7, let mode = Int(fields[1], radix: 8), let data = Data(base64Encoded: fields[6]) else {
        return nil
      }
      let permissions = HostFile.Permissions(
        mode: mode, owner: fields[2], group: fields[3], readers: [fields[4], fields[5]])
      return .regular(Array(data), permissions)
    }
  }
}

extension SSHFileReader {
  init(_ tunnel: SSHTunnel, report: @escaping (String) -> Void) {
    self.init(destination: tunnel.destination, report: report) { words in
      let result = try await tunnel.run(words)
      return (result.output, result.errors)
    }
  }
}
