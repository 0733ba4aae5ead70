/// The maximum size of an input that is held in memory. Every input must have a limit.
public struct SizeLimit: Sendable, CustomStringConvertible {
  public let bytes: Int

  private init(mebibytes: Int) { bytes = mebibytes << 20 }

  /// For configuration files, passwords and error messages.
  public static let small = SizeLimit(mebibytes: 1)
  /// For values, statements, certificates and responses.
  public static let standard = SizeLimit(mebibytes: 64)
  /// For parsed text such as an import file. It can be as large as a database, so the limit depends on the memory.
  public static let document = {
    let totalMiB = usableMemory >> 20
    // Reserve memory for the program itself, mainly for thread stacks, but leave the input at least 1/16 of the total.
    let reservedMiB = max(totalMiB / 4, 96)
    return SizeLimit(mebibytes: max(totalMiB - reservedMiB, totalMiB / 16))
  }()
  /// For binary data that can be as large as a database. This is half the memory, because loading makes a copy.
  public static let database = SizeLimit(mebibytes: (usableMemory / 2) >> 20)

  public var description: String { "\(bytes >> 20) MiB" }

  /// The machine's memory, unless `ulimit` or a container allows less.
  private static var usableMemory: Int {
    let physical = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
    let process = Int(clamping: min(ResourceLimit.addressSpace.current, ResourceLimit.dataSize.current))
    let container = SystemCalls.contents(of: "/sys/fs/cgroup/memory.max", limit: .small)
      .flatMap { Int(String(decoding: $0.dropLast(), as: UTF8.self)) }  // Drop the trailing newline.
    return min(physical, process, container ?? physical)
  }
}
