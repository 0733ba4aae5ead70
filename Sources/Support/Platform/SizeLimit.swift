/// The maximum size of an input that is held in memory. Every input must have a limit.
public struct SizeLimit: Sendable, CustomStringConvertible {
  public let bytes: Int

  private init(mebibytes: Int) { bytes = mebibytes << 20 }

  private init(heapIn memory: Int) {
    // The code counts only against `ulimit -v`. Thread stacks count against `ulimit` in full, even if they are unused.
    let stacks = 72 << 20
    let addressSpace = Int(clamping: ResourceLimit.addressSpace.current)
    let room = min(
      memory - (32 << 20), Int(clamping: ResourceLimit.dataSize.current) - stacks,
      addressSpace == .max ? .max : addressSpace - stacks - Self.codeSize)
    self.init(mebibytes: max(room, memory / 16) >> 20)
  }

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
  /// All the memory that the program's code and threads leave for data.
  public static let heap = SizeLimit(heapIn: usableMemory)
  /// For the data that a node starts on. Of the control groups, only a container's counts: a service may be allowed to
  /// swap beyond its limit, and a node that can't start can't have its keys deleted either.
  public static let storedData = SizeLimit(heapIn: min(processMemory, ControlGroup.containerLimit))
  /// For the keys and history of a node. A quarter of the heap stays free for requests and for a restart.
  public static let store = SizeLimit(mebibytes: (heap.bytes / 4 * 3) >> 20)
  /// For binary data that can be as large as a database. This is half a store, because loading makes a copy.
  public static let database = SizeLimit(mebibytes: (store.bytes / 2) >> 20)
  /// For one message from a server, which is received, decoded and printed as a whole.
  public static let response = SizeLimit(mebibytes: (heap.bytes / 4) >> 20)
  /// For a command's output that becomes a value or a list. It is copied while it grows, and again when it is used.
  public static let capturedOutput = SizeLimit(mebibytes: min(standard.bytes, heap.bytes / 8) >> 20)
  /// For a statement with the values of its variables. A request is copied many times on its way to an embedded node.
  public static let expandedText = SizeLimit(mebibytes: min(standard.bytes, heap.bytes / 16) >> 20)
  /// For all variables of a session together.
  public static let variables = SizeLimit(mebibytes: (heap.bytes / 4) >> 20)

  /// Like ``store``, but for a backup or a result that is added to what the process already holds.
  public static func remaining() -> SizeLimit {
    SizeLimit(mebibytes: max(1, ((heap.bytes - Heap.bytesInUse) / 4 * 3) >> 20))
  }

  public var description: String { "\(bytes >> 20) MiB" }

  /// The cause in an error about data that exceeds a limit which depends on the memory.
  public var refusalCause: String {
    "it would take more than \(self), a limit that is based on the memory available to etch"
  }

  /// The machine's memory, unless `ulimit` or a control group allows less.
  public static let usableMemory = min(processMemory, ControlGroup.memoryLimit())

  private static var processMemory: Int {
    let physical = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
    return min(physical, Int(clamping: min(ResourceLimit.addressSpace.current, ResourceLimit.dataSize.current)))
  }

  /// The address space of the program's code and libraries; 0 if it is unknown.
  private static var codeSize: Int { statusBytes(of: ["VmExe:", "VmLib:"]) }

  /// The sum of some sizes in the status of this process; 0 if they are unknown.
  static func statusBytes(of names: [String]) -> Int {
    let status = String(decoding: SystemCalls.contents(of: "/proc/self/status", limit: .small) ?? [], as: UTF8.self)
    let lines = status.split(separator: "\n").filter { names.contains(where: $0.hasPrefix) }
    return lines.compactMap { Int($0.filter(\.isNumber)) }.reduce(0, +) << 10  // The sizes are in KiB.
  }
}
