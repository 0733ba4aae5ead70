/// The name under which the program was started. As `etcdctl` or `etcdutl` it replaces etcd's own programs in existing
/// scripts, and follows their behaviour where it differs from etch's.
package enum ProgramName: String, CaseIterable, Sendable {
  case etch, etcdctl, etcdutl

  /// - Parameter path: the first of the program's arguments.
  package init(path: String) {
    self = path.split(separator: "/").last.flatMap { ProgramName(rawValue: String($0)) } ?? .etch
  }
}
