import Platform
import Metrics

/// The process's use of system resources, with the names that Prometheus clients use in every language. Systems without
/// Linux's /proc lack some of them.
public enum ProcessMetrics {
  public static func register(in metrics: MetricRegistry) {
    metrics.computed(.counter, "process_cpu_seconds_total", "User and system CPU time used, in seconds.") {
      var usage = rusage()
      getrusage(rusageSelf, &usage)
      return seconds(usage.ru_utime) + seconds(usage.ru_stime)
    }
    for (name, help) in [
      ("process_max_fds", "How many files and sockets the process may open."),
      ("os_fd_limit", "The same as process_max_fds."),
    ] {
      metrics.computed(.gauge, name, help) { Double(ResourceLimit.openFiles.current) }
    }
    metrics.computed(
      .gauge, "process_virtual_memory_max_bytes", "How much address space the process may use."
    ) { Double(ResourceLimit.addressSpace.current) }
    #if os(Linux)
      registerFromProc(in: metrics)
    #endif
  }

  // Glibc declares this number as an enumeration.
  #if canImport(Glibc)
    private static let rusageSelf = RUSAGE_SELF.rawValue
  #else
    private static let rusageSelf = RUSAGE_SELF
  #endif

  private static func seconds(_ time: timeval) -> Double { Double(time.tv_sec) + Double(time.tv_usec) / 1e6 }

  #if os(Linux)
    private static func registerFromProc(in metrics: MetricRegistry) {
      for (name, help) in [
        ("process_open_fds", "The number of open file descriptors."),
        ("os_fd_used", "The same as process_open_fds."),
      ] {
        metrics.computed(.gauge, name, help) { Double(openDescriptors().count) }
      }
      metrics.computed(.gauge, "process_virtual_memory_bytes", "Address space in use.") { status(.virtualBytes) }
      metrics.computed(.gauge, "process_resident_memory_bytes", "Physical memory in use.") {
        status(.residentPages) * Double(sysconf(Int32(_SC_PAGESIZE)))
      }
      let started = ProcessDirectory.own.startTime ?? 0
      metrics.computed(
        .gauge, "process_start_time_seconds", "When the process started, in seconds since 1970."
      ) { started }
    }

    private static func status(_ field: ProcessDirectory.StatusField) -> Double {
      ProcessDirectory.own.status?[field].flatMap { Double($0) } ?? 0
    }
  #endif
}
