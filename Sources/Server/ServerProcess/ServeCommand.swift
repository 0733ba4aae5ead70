import Platform
import EtcdAPI
import EtcdServer
import GoText
import Logging

/// Runs a node as a process of its own: `etch serve`, or the program when it is called `etcd`.
public struct ServeCommand: Sendable {
  /// The name by which the program was invoked. As `etcd`, it re-raises a signal after shutting down, like etcd.
  public enum Name: Sendable {
    case etch, etcd
  }

  let name: Name
  /// etch's own version, not that of the etcd it is compatible with.
  let version: String
  /// The whole command line, for the log.
  let commandLine: [String]
  let arguments: [String]
  let environment: [String: String]

  /// - Parameters:
  ///   - commandLine: the program's name and all its arguments.
  ///   - arguments: the arguments after `serve`.
  public init(
    _ name: Name, version: String, commandLine: [String], arguments: [String], environment: [String: String]
  ) {
    self.name = name
    self.version = version
    self.commandLine = commandLine
    self.arguments = arguments
    self.environment = environment
  }

  /// Runs until the node has shut down. Returns the exit status: as in etcd, 2 for an invalid command line and 1 if the
  /// server can't start.
  public func run() async -> Int32 {
    let help = ServerHelp(command: name == .etcd ? "etcd" : "etch serve")
    if let proxy = arguments.first, ["gateway", "grpc-proxy"].contains(proxy) {
      print("Error: etcd \(proxy) is not supported: etch is a server, not a proxy", to: STDERR_FILENO)
      print(
        "Configure clients with the client URLs of all members, separated by commas, or run etcd's own \(proxy).",
        to: STDERR_FILENO)
      return 1
    }
    if arguments == ["manual"] {
      print(ServerManual(version: version).text, to: STDOUT_FILENO)
      return 0
    }
    var reader = FlagReader()
    do throws(EtcdError) {
      if try reader.read(arguments) == .help {
        print(help.text, to: STDOUT_FILENO)
        return 0
      }
    } catch {
      print("\(error.message)\n\(help.usage)", to: STDERR_FILENO)
      return 2
    }
    if reader.rest.isEmpty && reader.wantsVersion {
      print(versionText, to: STDOUT_FILENO)
      return 0
    }
    return await serve(reader)
  }

  private func serve(_ reader: FlagReader) async -> Int32 {
    var earlyLog = EarlyLines()
    let logger: Logger
    let settings: ServerSettings
    do {
      let values = try loadFlagValues(reader, &earlyLog)
      logger = try Self.logger(values.uncheckedSettings.log)
      earlyLog.write(to: logger)
      logger.info("Running: ", metadata: ["args": .array(ServerFlag.logged(commandLine).map { "\($0)" })])
      settings = try ServerSettings(values)
    } catch {
      // Use a default logger, because the logging flags may be unread or invalid.
      let logger = Logger(label: "etch") { _ in ZapLogHandler(to: LogSink()) }
      earlyLog.write(to: logger)
      return Self.report(error, "failed to verify flags", logger)
    }
    Self.logFlagsWithoutEffect(settings, logger)
    if settings.givenDataDirectory == nil {
      logger.warning("'data-dir' was empty; using default", metadata: ["data-dir": "\(settings.dataDirectory)"])
    }
    return await run(settings, logger)
  }

  private func run(_ settings: ServerSettings, _ logger: Logger) async -> Int32 {
    let server: RunningServer
    do {
      server = try await RunningServer.start(settings, version: version, logger)
    } catch {
      return Self.report(error, "failed to start etcd", logger, level: .critical)
    }
    server.whenReady { notifyServiceManager(logger) }
    // Serve until a signal arrives or the member is removed.
    var reasons = server.termination.reasons.makeAsyncIterator()
    let reason = await reasons.next() ?? .removed
    if case .signal(let signal) = reason {
      logger.info("received signal; shutting down", metadata: ["signal": "\(signal.name)"])
    }
    let secondSignal = Task {
      // A second signal ends the process at once. This is safe, because acknowledged writes are already on disk.
      for await case .signal(let again) in server.termination.reasons { Termination.end(by: again) }
    }
    let isRemoved = if case .removed = reason { true } else { false }
    await server.close(isRemoved: isRemoved)
    secondSignal.cancel()
    if !isRemoved, let failure = server.node.closingFailure {
      return Self.report(failure, "failed to save the data", logger, level: .critical)
    }
    if case .signal(let signal) = reason, name == .etcd { Termination.end(by: signal) }
    return 0
  }

  // MARK: Settings

  private func loadFlagValues(_ reader: FlagReader, _ earlyLog: inout EarlyLines) throws -> FlagValues {
    if let word = reader.rest.first {
      throw EtcdError.refusal(
        "'\(word)' is not a valid flag",
        remedy: "flags begin with --; a boolean flag takes its value after =, as in --pre-vote=false")
    }
    let configFileVariable = environment[FlagTable.configFile.variable].map { text in
      EnvironmentReader.withoutQuotes(text, of: FlagTable.configFile.variable) { earlyLog.add($0, $1, $2) }
    }
    if let path = reader.configFile ?? configFileVariable, !path.isEmpty {
      let values = try ConfigFileReader.read(fileAt: path) { earlyLog.add($0, $1, $2) }
      earlyLog.add(
        .info,
        "loaded server configuration, other configuration command line flags and environment variables will be ignored "
          + "if provided", ["path": "\(path)"])
      return values
    }
    var values = reader.values
    try EnvironmentReader.read(environment, into: &values) { earlyLog.add($0, $1, $2) }
    return values
  }

  static func logger(_ log: ServerSettings.Log) throws -> Logger {
    let name = log.isDebug ? "debug" : log.level
    guard let level = Logger.Level(zapName: name) else {
      throw EtcdError.refusal(
        "unrecognized level: \(GoValue.quoted(name))",
        remedy: "set --log-level to debug, info, warn, error, panic or fatal")
    }
    let outputs = log.legacyOutputs.isEmpty ? log.outputs : log.legacyOutputs  // etcd 3.4's `--log-output` wins.
    let sink = try LogSink(outputs: outputs.isEmpty ? ["default"] : outputs, rotation: log.rotation)
    let format = ZapLogHandler.Format(rawValue: log.format)!  // The flag accepts only valid formats.
    return Logger(label: "etch") { _ in ZapLogHandler(to: sink, format: format, logLevel: level) }
  }

  private static func logFlagsWithoutEffect(_ settings: ServerSettings, _ logger: Logger) {
    func log(_ flag: String, _ text: String, _ reason: String) {
      logger.warning(
        "flag has no effect here", metadata: ["flag": "--\(flag)", "value": "\(text)", "reason": "\(reason)"])
    }
    for (flag, text) in settings.values.flags {
      if case .ignored(let reason) = flag.effect, !flag.isDefault(text) { log(flag.name, flag.logged(text), reason) }
    }
    if settings.log.rotates, settings.log.rotation == nil {
      log("enable-log-rotation", "true", "--log-rotation-config-json is not valid")
    } else if settings.log.rotation?.compresses == true {
      log("log-rotation-config-json", "compress", "rotated files are not compressed")
    }
    for (feature, reason) in FeatureGates.ignored(in: settings.featureGates) { log("feature-gates", feature, reason) }
  }

  // MARK: Output

  private var versionText: String {
    // The first four lines are etcd's, because scripts parse them.
    """
    etcd Version: \(EtcdRelease.version)
    Git SHA: none (this is etch, which serves as that version of etcd does)
    Go Version: none (Swift)
    Go OS/Arch: \(GoPlatform.system)/\(GoPlatform.architecture)
    etch Version: \(version)

    """
  }

  /// Logs why the server can't start or continue, and returns the exit status.
  static func report(
    _ error: any Error, _ message: Logger.Message, _ logger: Logger, level: Logger.Level = .warning
  ) -> Int32 {
    var metadata: Logger.Metadata = [:]
    if let error = error as? EtcdError {
      metadata["error"] = "\(error.message)"
      metadata["cause"] = error.cause.map { "\($0)" }
      metadata["remedy"] = error.remedy.map { "\($0)" }
      if !error.commands.isEmpty { metadata["run"] = "\(error.commands.map(\.text).joined(separator: "; "))" }
    } else {
      metadata["error"] = "\(error)"
    }
    logger.log(level: level, message, metadata: metadata)
    if error as? EtcdError == .advertiseClientURLsMissing {  // etcd logs a second line for this error.
      logger.warning("advertise client URLs are not set", metadata: ["error": metadata["error"]!])
    }
    return 1
  }

  private func notifyServiceManager(_ logger: Logger) {
    guard let manager = ServiceManager(environment: environment) else { return }
    logger.info("notifying init daemon")
    if let problem = manager.notify("READY=1") {
      logger.error("failed to notify systemd for readiness", metadata: ["error": "\(problem)"])
    } else {
      logger.info("successfully notified init daemon")
    }
  }

  private func print(_ text: String, to descriptor: Int32) {
    LogSink(descriptors: [descriptor]).write(Array((text.hasSuffix("\n") ? text : text + "\n").utf8))
  }
}

/// Buffers log lines until the flags that configure the logger have been read.
private struct EarlyLines {
  private var lines: [(Logger.Level, String, Logger.Metadata)] = []

  mutating func add(_ level: Logger.Level, _ message: String, _ metadata: Logger.Metadata) {
    lines.append((level, message, metadata))
  }

  mutating func write(to logger: Logger) {
    for (level, message, metadata) in lines { logger.log(level: level, "\(message)", metadata: metadata) }
    lines = []
  }
}
