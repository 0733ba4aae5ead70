import CPlatform

/// What Linux's /proc reveals about a process. Everything is nil or empty on other systems, after the process has
/// exited, or if this user may not read it.
public struct ProcessDirectory: Sendable {
  /// The fields of the `stat` file, numbered as in proc(5).
  public enum StatusField: Int {
    case state = 3
    case parent = 4
    case startTicks = 22
    case virtualBytes = 23
    case residentPages = 24
    case argumentsAddress = 48
  }

  public struct Status {
    fileprivate let fieldsAfterName: [Substring]

    public subscript(field: StatusField) -> Substring? {
      fieldsAfterName.dropFirst(field.rawValue - StatusField.state.rawValue).first
    }
  }

  public struct OpenFile: Sendable {
    public let descriptor: Int32
    /// A path that leads to the file even if it was deleted, or is in a container.
    public let link: String
    /// The path as the process sees it.
    public let path: String
    public let isDeleted: Bool
  }

  public static let own = ProcessDirectory(path: "/proc/self")

  /// The IDs of all visible processes.
  public static var allIDs: [pid_t] { numbers(in: "/proc") }

  public let path: String

  public func contents(of name: String) -> [UInt8]? { SystemCalls.contents(of: "\(path)/\(name)", limit: .standard) }

  public var status: Status? {
    // The format is `ID (NAME) STATE PARENT …`, and the name may contain any character.
    guard let line = contents(of: "stat"), let nameEnd = line.lastIndex(of: UInt8(ascii: ")")) else { return nil }
    return Status(fieldsAfterName: String(decoding: line[(nameEnd + 1)...], as: UTF8.self).split(separator: " "))
  }

  /// The time at which the process started, in seconds since 1970.
  public var startTime: Double? {
    #if os(Linux)
      func seconds(on clock: clockid_t) -> Double {
        var time = timespec()
        clock_gettime(clock, &time)
        return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
      }
      guard let field = status?[.startTicks], let ticks = Double(field) else { return nil }
      // Compute the boot time instead of reading it from /proc/stat, because systemd may hide that file.
      let bootTime = seconds(on: CLOCK_REALTIME) - seconds(on: CLOCK_BOOTTIME)
      return bootTime + ticks / Double(sysconf(Int32(_SC_CLK_TCK)))
    #else
      return nil
    #endif
  }

  public var openFiles: [OpenFile] { Self.numbers(in: "\(path)/fd").compactMap(openFile) }

  public func openFile(_ descriptor: Int32) -> OpenFile? {
    let link = "\(path)/fd/\(descriptor)"
    let target = String(unsafeUninitializedCapacity: Int(PATH_MAX)) { buffer in
      buffer.withMemoryRebound(to: CChar.self) { max(0, readlink(link, $0.baseAddress!, $0.count)) }
    }
    if target.isEmpty { return nil }
    let mark = " (deleted)"
    let isDeleted = target.hasSuffix(mark)
    return OpenFile(
      descriptor: descriptor, link: link, path: isDeleted ? String(target.dropLast(mark.count)) : target,
      isDeleted: isDeleted)
  }

  private static func numbers(in path: String) -> [Int32] { SystemCalls.numberedEntries(in: path) ?? [] }
}

extension ProcessDirectory {
  public init(id: pid_t) { self.init(path: "/proc/\(id)") }
}
