import EtcdAPI
import GoText

/// The results of checking a member's machine for why the member doesn't serve. Checks that lack a program are skipped.
struct HostInspection: Sendable {
  /// systemd's view of the member's unit.
  struct UnitState {
    /// As `systemctl status` shows it, such as `etcd.service: failed (exit-code)`.
    let text: String
    let hasProcess: Bool
  }

  var unit: UnitState?
  var log = MemberLog("")
  /// Sentences about what would keep etcd from starting.
  var problems: [String] = []
  /// True if the data directory has no WAL, so that etcd would start as a new member.
  var lacksData = false

  var hasExited: Bool { unit?.hasProcess == false || log.fatalEntry != nil || log.shutdownMessage != nil }

  /// True if the member has exited because it lacks data that it once had. That data may be intact elsewhere.
  ///
  /// "already been bootstrapped" alone proves nothing, because etcd also logs it if the WAL is unreadable.
  var showsMissingData: Bool {
    log.showsLostEntries || (lacksData && log.fatalEntry?.text.hasSuffix("has already been bootstrapped") == true)
  }

  /// Runs a program on the machine, and returns its output and errors.
  typealias Runner = @Sendable ([String]) async -> String
}

extension HostInspection {
  /// - Parameter isStopped: false if some server listens at the member's address.
  init(of installation: Installation, isStopped: Bool, run: Runner) async {
    self.init()
    if let command = installation.logCommand { log = MemberLog(await run(command)) }
    if let name = installation.loggingUnit { unit = await Self.state(ofUnit: name, run) }
    guard isStopped || hasExited else { return }
    let urls = installation.listenURLs.compactMap { try? EtcdURL($0) }
    if let directory = installation.dataDirectory {
      problems += await Self.diskProblems(at: directory, run)
      let wal = "\(directory)/member/wal"
      let missing = await Self.missingFiles(among: [wal, "\(directory)/member/snap/db"], run)
      lacksData = missing.contains(wal)
      let lacksBoth = missing.count == 2
      problems += lacksBoth ? ["\(directory) contains no data"] : missing.map { "\($0) does not exist" }
      if let user = installation.user, user != "root", log.fatalEntry != nil {
        let foreignFile = await run(["find", "\(directory)/member", "!", "-user", user, "-print", "-quit"])
        let path = foreignFile.dropLast()  // Without the newline.
        if foreignFile.hasPrefix(directory) { problems.append("\(path) does not belong to the user \(user)") }
      }
    }
    problems += Self.addressProblems(urls, addresses: await run(["ip", "-o", "address"]))
    // A member in a crash loop holds its own ports briefly, so ignore etcd and etch unless the log shows a conflict.
    let isPortTaken = log.fatalEntry?.text.contains("address already in use") == true
    problems += Self.portProblems(
      urls, listeners: await run(["ss", "-Hltnp"]), ignoring: isPortTaken ? [] : ["etcd", "etch"])
    problems += await Self.missingFiles(among: installation.tlsFiles, run).map { "\($0) does not exist" }
  }

  /// Asks systemd for the state of a unit. Returns nil if systemd isn't running.
  private static func state(ofUnit name: String, _ run: Runner) async -> UnitState? {
    let output = await run(["systemctl", "show", "--property=ActiveState,SubState,Result,MainPID", name])
    let lines = output.split(separator: "\n")
    func value(of property: String) -> Substring? {
      lines.first { $0.hasPrefix("\(property)=") }?.dropFirst(property.count + 1)
    }
    guard let state = value(of: "ActiveState"), let detail = value(of: state == "failed" ? "Result" : "SubState") else {
      return nil
    }
    return UnitState(text: "\(name): \(state) (\(detail))", hasProcess: value(of: "MainPID") != "0")
  }

  private static func diskProblems(at directory: String, _ run: Runner) async -> [String] {
    func available(_ flag: String) async -> Int64? {
      let output = await run(["df", flag, directory])
      let fields = output.split(whereSeparator: \.isNewline).last?.split(separator: " ") ?? []
      // The fields start with the name, total, used and available. A file system without a limit has a total of 0.
      return fields.count >= 6 && fields[1] != "0" ? Int64(fields[3]) : nil
    }
    if let kibibytes = await available("-Pk"), kibibytes < Limits.freeDiskSpace / 1024 {
      let usage = await LargeFiles(near: directory, run: run).text
      return ["the disk of \(directory) has only \(sizeText(kibibytes * 1024)) free\(usage)"]
    }
    return await available("-Pi") == 0 ? ["the disk of \(directory) has no free inodes"] : []
  }

  /// The paths for which `ls` reports "No such file". Other errors, such as a denied permission, don't count.
  private static func missingFiles(among paths: [String], _ run: Runner) async -> [String] {
    if paths.isEmpty { return [] }
    let lines = await run(["env", "LC_ALL=C", "ls", "-dL", "--"] + paths).split(whereSeparator: \.isNewline)
    return paths.filter { path in lines.contains { $0.replacing("'", with: "").contains("\(path): No such file") } }
  }

  private static func addressProblems(_ urls: [EtcdURL], addresses: String) -> [String] {
    guard addresses.contains(" inet") else { return [] }  // `ip` is missing or has failed.
    // Check only IPv4 addresses, which have a single spelling and so can be compared as text.
    let hosts = urls.map(\.host).filter {
      $0.wholeMatch(of: /[0-9.]+/) != nil && $0 != "0.0.0.0" && !$0.hasPrefix("127.")
    }
    return Set(hosts).sorted()
      .filter { !addresses.contains(" inet \($0)/") && !addresses.contains(" inet \($0) ") }
      .map { "the member is configured to listen on \($0), which is not an address of its machine" }
  }

  /// - Parameter listeners: lines such as `LISTEN 0 4096 10.0.0.1:2380 0.0.0.0:* users:(("nginx",pid=7,fd=3))`.
  private static func portProblems(_ urls: [EtcdURL], listeners: String, ignoring programs: [Substring]) -> [String] {
    listeners.split(whereSeparator: \.isNewline).compactMap { line in
      let fields = line.split(separator: " ")
      let isNeeded = urls.contains { url in
        guard fields.count > 3, let port = url.port else { return false }
        return [url.address, "0.0.0.0:\(port)", "*:\(port)"].contains(String(fields[3]))
      }
      guard isNeeded, let (_, program, id) = line.firstMatch(of: /"(.+?)",pid=(\d+)/)?.output else { return nil }
      if programs.contains(program) { return nil }
      return "\(fields[3]) is in use by \(program) (process \(id))"
    }
  }
}
