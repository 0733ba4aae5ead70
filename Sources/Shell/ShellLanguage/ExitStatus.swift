/// etcdctl's exit statuses.
public enum ExitStatus {
  public static let success: Int32 = 0
  public static let error: Int32 = 1
  public static let badConnection: Int32 = 2
  public static let invalidInput: Int32 = 3
  /// The command or format is not available here.
  public static let unsupported: Int32 = 4
  /// A key is missing or already exists, or a comparison is false.
  public static let conditionFailed: Int32 = 4
  /// The command was interrupted or timed out, or its stream broke.
  public static let interrupted: Int32 = 5
  public static let unhealthy: Int32 = 5
  public static let io: Int32 = 6
  /// The status that shells report for a program that could not be started.
  public static let commandNotFound: Int32 = 127
  /// Too few or too many words, flags that exclude each other, an invalid lease or member ID. An unknown command or
  /// flag, and a flag value that cannot be read, exit with ``error``.
  public static let badArguments: Int32 = 128
}
