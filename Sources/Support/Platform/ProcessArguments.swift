/// This process's command line, as every user of the machine sees it in the list of processes.
public enum ProcessArguments {
  /// Replaces secrets in the command line with `*`.
  ///
  /// - Parameters:
  ///   - secrets: the start of each secret, which extends to the end of its argument.
  ///   - arguments: all arguments, beginning with the program's name.
  public static func hide(_ secrets: [(argument: Int, offset: Int)], in arguments: [[UInt8]]) {
    guard !secrets.isEmpty, var start = firstArgumentAddress else { return }
    for (index, argument) in arguments.enumerated() {
      // The arguments should be consecutive C strings. Stop if the memory doesn't match that layout.
      guard strlen(start) == argument.count else { return }
      for secret in secrets where secret.argument == index && secret.offset < argument.count {
        memset(start + secret.offset, 0, argument.count - secret.offset)
        start[secret.offset] = CChar(UInt8(ascii: "*"))
      }
      start += argument.count + 1
    }
  }

  /// The address of the first argument, in the memory that `ps` reads. On Linux, `CommandLine` has only a copy.
  private static var firstArgumentAddress: UnsafeMutablePointer<CChar>? {
    #if os(Linux)
      guard let field = ProcessDirectory.own.status?[.argumentsAddress], let address = UInt(field) else { return nil }
      return UnsafeMutablePointer(bitPattern: address)
    #else
      return CommandLine.unsafeArgv[0]
    #endif
  }
}
