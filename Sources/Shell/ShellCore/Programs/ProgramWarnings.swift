import Connections
import EtcdAPI
import Platform
import ShellInput
import ShellLanguage
import ShellTerminal

/// Keeps the program of `etch -- PROGRAM` from using another cluster instead of the embedded node, or warns of it.
package struct ProgramWarnings {
  private let session: Session
  private let isStrict: Bool

  /// - Parameter isStrict: whether `--strict` was passed. `:set strict` in the setup script doesn't count.
  package init(in session: Session, isStrict: Bool) {
    self.session = session
    self.isStrict = isStrict
  }

  package func programWillStart() throws(ShellError) {
    session.node.monitor?.hasSeenRequest = false
    let names = ChildProcess.environment(adding: []).map { String($0.prefix { $0 != "=" }) }
    for name in names.filter(Self.isAddressVariable).sorted() {
      guard let value = environmentVariable(name), Self.isAddress(value, in: name),
        !Self.isServiceLink(name, among: names)
      else { continue }
      let endpoints = Connection.endpoints(in: value)
      // A host may have its port in another variable, as with ETCD_HOST and ETCD_PORT.
      let port = name.hasSuffix("HOST") ? environmentVariable(name.dropLast("HOST".count) + "PORT") : nil
      let suffix = ":\(port.flatMap { Int($0) } ?? 2379)"
      if session.isReached(at: endpoints.map { $0.contains(/:\d+\/?$/) ? $0 : $0 + suffix }) { continue }
      // The error omits the value, which may contain a password.
      throw .badArguments(
        "the program was not started, because it would inherit \(name), which does not point to the embedded node",
        remedy: "unset the variable; if the program needs it, pass it with `-- env \(name)=VALUE PROGRAM`")
    }
  }

  /// Warns about unread input and an unused node. In strict mode, success without using the node is an error.
  package func programDidExit(with status: Int32, afterSignal: Bool) throws(ShellError) {
    let wasKilled = status > 128
    if wasKilled { return }
    if afterSignal { session.warnAfterwards(.programWasInterrupted(status: status)) }
    let ranScript = session.script[\.place] != nil
    if !ranScript, Self.hasUnreadInput {
      session.warnAfterwards(
        Warning(
          "the program did not read its standard input",
          remedy: "if the input contains etch commands to run before the program, add `-f -`"))
    }
    guard session.node.monitor?.hasSeenRequest == false else { return }
    var remedy =
      session.isReached(at: Connection.defaultEndpoints)
      ? "make the program connect to $ETCH_ENDPOINTS"
      : "make the program connect to $ETCH_ENDPOINTS, or start etch with `--listen 2379`"
    if status != ExitStatus.success { remedy += "; if it passes --endpoints to etcdctl, see `help developing`" }
    let message = "the program never used the embedded node; it may have used another etcd"
    if isStrict, status == ExitStatus.success { throw ShellError(message, remedy: remedy) }
    session.warnAfterwards(Warning(message, remedy: remedy))
  }

  /// True for names such as ETCD3_HOST and APP_ETCD_ENDPOINTS. etch can't set these itself, as their formats vary.
  private static func isAddressVariable(_ name: String) -> Bool {
    let words = name.uppercased().split(separator: "_").map(String.init)
    guard words.contains(where: ["ETCD", "ETCD3", "ETCDV3"].contains), let last = words.last else { return false }
    let configuresServer = words.contains(where: ["LISTEN", "ADVERTISE", "DOWNLOAD"].contains)
    let endings = ["ETCD", "ENDPOINT", "HOST", "URL", "URI", "SERVER", "ADDR", "NODES", "PEERS"]
    return !configuresServer && endings.contains { last.hasPrefix($0) }
  }

  /// True for ETCD_PORT_2379_TCP_ADDR, and for ETCD_SERVICE_HOST beside it, which Kubernetes sets unasked in every pod
  /// near a service named etcd.
  private static func isServiceLink(_ name: String, among names: [String]) -> Bool {
    names.contains { link in
      guard let service = link.wholeMatch(of: /(\w+)_PORT_\d+_TCP_ADDR/)?.1 else { return false }
      return name == link
        || (name == service + "_SERVICE_HOST" && environmentVariable(name) == environmentVariable(link))
    }
  }

  /// False for a count, a path or a switch, as in ETCD_NODES=3, TEST_ASSET_ETCD=/usr/bin/etcd and USE_ETCD=true, and
  /// for an image or a download.
  private static func isAddress(_ value: String, in name: String) -> Bool {
    if name.uppercased().hasSuffix("IMAGE_ETCD") || [".tar.gz", ".tgz", ".zip"].contains(where: value.hasSuffix) {
      return false
    }
    if value.contains(/:\/\/|:\d|\d+\.\d+\.\d+\.\d+/) { return true }
    let isHostName = value.wholeMatch(of: /[\w., -]*[A-Za-z][\w., -]*/) != nil
    let isSwitch = ["true", "false", "yes", "no", "on", "off"].contains(value.lowercased())
    return isHostName && !isSwitch && !name.uppercased().hasSuffix("ETCD")
  }

  private static var hasUnreadInput: Bool {
    var input = stat()
    guard fstat(STDIN_FILENO, &input) == 0 else { return false }
    if input.st_mode & S_IFMT == S_IFREG { return input.st_size > 0 && lseek(STDIN_FILENO, 0, SEEK_CUR) == 0 }
    guard input.st_mode & S_IFMT == S_IFIFO else { return false }
    #if canImport(Darwin)
      return input.st_size > 0
    #else
      var source = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
      return poll(&source, 1, 0) == 1 && source.revents & Int16(POLLIN) != 0
    #endif
  }
}

extension Warning {
  /// The warning for a program that exits after a signal, because it may report success with its work unfinished.
  package static func programWasInterrupted(status: Int32) -> Warning {
    Warning("a signal interrupted the program, which then exited with status \(status)")
  }
}
