/// The file descriptors that this process got from its parent, as with `etch 3>log`.
public enum InheritedDescriptors {
  /// Initializes ``all`` with the descriptors that are open now. Call this before the process opens any socket.
  public static func record() { _ = all }

  public static let all = Set([STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO] + openDescriptors())
}
