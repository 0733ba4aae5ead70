/// A limit that the system sets for this process, as shown by `ulimit`.
public enum ResourceLimit {
  case openFiles, addressSpace, dataSize

  /// The soft limit, which is the one that is enforced.
  public var current: UInt64 { UInt64(limits.rlim_cur) }

  /// Raises the soft limit of open files as far as the system allows, and returns it.
  public static func raiseOpenFiles() -> Int {
    var limits = openFiles.limits
    let previous = limits.rlim_cur
    limits.rlim_cur = min(limits.rlim_max, rlim_t(Int32.max))
    // Halve the limit until it is accepted, because the kernel's maximum can be below the hard limit, as on macOS.
    while limits.rlim_cur > previous, setrlimit(openFiles.resource, &limits) != 0 { limits.rlim_cur /= 2 }
    // macOS may accept a higher limit than it enforces. `getdtablesize` returns the enforced limit.
    return Int(getdtablesize())
  }

  private var limits: rlimit {
    var limits = rlimit()
    getrlimit(resource, &limits)
    return limits
  }

  private var resource: Int32 {
    let resource =
      switch self {
      case .openFiles: RLIMIT_NOFILE
      case .addressSpace: RLIMIT_AS
      case .dataSize: RLIMIT_DATA
      }
    // Glibc declares these numbers as an enumeration.
    #if canImport(Glibc)
      return Int32(resource.rawValue)
    #else
      return resource
    #endif
  }
}
