import EtcdAPI
import GoText

/// What a member's machine shows about a member that doesn't respond. A check whose program is missing is skipped.
struct HostInspection: Sendable {
  var log = MemberLog("")
  /// Sentences about what would keep etcd from starting.
  var problems: [String] = []
  /// True if the data directory has no WAL, so that etcd would start as a new member.
  var lacksData = false

  /// Runs a program on the machine, and returns its output and errors.
  typealias Runner = @Sendable ([String]) async -> String
}

extension HostInspection {
  /// - Parameter isStopped: false if a server listens at the member's address, so that only its log is of interest.
  init(of installation: Installation, isStopped: Bool, run: Runner) async {
    self.init()
    if let command = installation.logCommand { log = MemberLog(await run(command)) }
    guard isStopped else { return }
    let urls = installation.listenURLs.compactMap { try? EtcdURL($0) }
    if let directory = installation.dataDirectory {
      problems += await Self.diskProblems(at: directory, run)
      let wal = "\(directory)/member/wal"
      let missing = await Self.missingFiles(among: [wal, "\(directory)/member/snap/db"], run)
      lacksData = missing.contains(wal)
      problems += missing.count == 2 ? ["\(directory) contains no data"] : missing.map { "\($0) does not exist" }
    }
    problems += Self.addressProblems(urls, addresses: await run(["ip", "-o", "address"]))
    problems += Self.portProblems(urls, listeners: await run(["ss", "-Hltnp"]))
    problems += await Self.missingFiles(among: installation.tlsFiles, run).map { "\($0) does not exist" }
  }

  private static func diskProblems(at directory: String, _ run: Runner) async -> [String] {
    func available(_ flag: String) async -> Int64? {
      let fields =
        await run(["df", flag, directory]).split(whereSeparator: \.isNewline).last?.split(separator: " ") ?? []
      // A file system without a limit reports a total of 0.
      return fields.count >= 6 && fields[1] != "0" ? Int64(fields[3]) : nil
    }
    if let kibibytes = await available("-Pk"), kibibytes < Limits.freeDiskSpace / 1024 {
      return ["the disk of \(directory) has only \(sizeText(kibibytes * 1024)) free"]
    }
    return await available("-Pi") == 0 ? ["the disk of \(directory) has no free inodes"] : []
  }

  /// Goes by the error message, because a file that this user may not see isn't missing.
  private static func missingFiles(among paths: [String], _ run: Runner) async -> [String] {
    if paths.isEmpty { return [] }
    let lines = await run(["env", "LC_ALL=C", "ls", "-dL", "--"] + paths).split(whereSeparator: \.isNewline)
    return paths.filter { path in lines.contains { $0.replacing("'", with: "").contains("\(path): No such file") } }
  }

  private static func addressProblems(_ urls: [EtcdURL], addresses: String) -> [String] {
    guard addresses.contains(" inet") else { return [] }
    // Only IPv4 addresses have a single spelling.
    let hosts = urls.map(\.host).filter {
      $0.wholeMatch(of: /[0-9.]+/) != nil && $0 != "0.0.0.0" && !$0.hasPrefix("127.")
    }
    return Set(hosts).sorted().filter { !addresses.contains(" inet \($0)/") && !addresses.contains(" inet \($0) ") }.map
    {
      "the member is configured to listen on \($0), which is not an address of its machine"
    }
  }

  /// - Parameter listeners: lines such as `LISTEN 0 4096 10.0.0.1:2380 0.0.0.0:* users:(("nginx",pid=7,fd=3))`.
  private static func portProblems(_ urls: [EtcdURL], listeners: String) -> [String] {
    listeners.split(whereSeparator: \.isNewline).compactMap { line in
      let fields = line.split(separator: " ")
      let isNeeded = urls.contains { url in
        guard fields.count > 3, let port = url.port else { return false }
        return [url.address, "0.0.0.0:\(port)", "*:\(port)"].contains(String(fields[3]))
      }
      // In a crash loop, etcd itself has its ports for a moment.
      guard isNeeded, let (_, program, id) = line.firstMatch(of: /"(.+?)",pid=(\d+)/)?.output, program != "etcd" else {
        return nil
      }
      return "\(fields[3]) is in use by \(program) (process \(id))"
    }
  }
}
