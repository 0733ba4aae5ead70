/// Reads the memory limits of Linux's control groups, which containers and systemd's `MemoryMax=` set.
enum ControlGroup {
  /// The smallest limit from this process's group up to the root, in cgroup v1 and v2; `Int.max` if there is none.
  ///
  /// - Parameter read: returns the text of a file, or nil if it doesn't exist.
  static func memoryLimit(reading read: (String) -> String? = text) -> Int {
    let files = (read("/proc/self/cgroup") ?? "").split(separator: "\n").flatMap(limitFiles)
    return ([containerFile] + files).compactMap { read($0).flatMap(number) }.min() ?? .max
  }

  /// The limit of a container that has a cgroup v2 namespace of its own; `Int.max` if there is none.
  static var containerLimit: Int { text(of: containerFile).flatMap(number) ?? .max }

  private static let containerFile = "/sys/fs/cgroup/memory.max"

  /// The files of a group and its ancestors. Inside a container, only the last of them may exist.
  ///
  /// - Parameter line: `0::/system.slice/etch.service` in v2, or `7:memory:/docker/4f2a` in v1.
  private static func limitFiles(for line: Substring) -> [String] {
    let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
    guard fields.count == 3, fields[1].isEmpty || fields[1].split(separator: ",").contains("memory") else { return [] }
    let root = fields[1].isEmpty ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory"
    let name: Substring = fields[1].isEmpty ? "memory.max" : "memory.limit_in_bytes"
    let groups = fields[2].split(separator: "/")
    return (0...groups.count).map { "\(root)/\((groups.dropLast($0) + [name]).joined(separator: "/"))" }
  }

  /// Nil for `max`, which means no limit.
  private static func number(in text: String) -> Int? { Int(text.prefix { $0 != "\n" }) }

  private static func text(of path: String) -> String? {
    SystemCalls.contents(of: path, limit: .small).map { String(decoding: $0, as: UTF8.self) }
  }
}
