/// This process's command line, as every user of the machine sees it in the list of processes.
public enum ProcessArguments {
  /// Overwrites the ends of some arguments.
  ///
  /// - Parameters:
  ///   - secrets: where they begin.
  ///   - arguments: all of them, beginning with the program's name.
  public static func hide(_ secrets: [(argument: Int, offset: Int)], in arguments: [[UInt8]]) {
    guard !secrets.isEmpty, var start = first else { return }
    for (index, argument) in arguments.enumerated() {
      // The arguments lie one after another.
      guard strlen(start) == argument.count else { return }
      for secret in secrets where secret.argument == index && secret.offset < argument.count {
        memset(start + secret.offset, 0, argument.count - secret.offset)
        start[secret.offset] = CChar(UInt8(ascii: "*"))
      }
      start += argument.count + 1
    }
  }

  /// The memory that the system shows. On Linux, `CommandLine` has only a copy.
  private static var first: UnsafeMutablePointer<CChar>? {
    #if os(Linux)
      // proc(5): the fields after the program's name in parentheses begin with the third, and `arg_start` is the 48th.
      guard let text = SystemCalls.contents(of: "/proc/self/stat", limit: .small),
        let end = text.lastIndex(of: UInt8(ascii: ")"))
      else { return nil }
      let fields = text[(end + 1)...].split(separator: UInt8(ascii: " "))
      guard fields.count > 45 else { return nil }
      return UInt(String(decoding: fields[45], as: UTF8.self)).flatMap { UnsafeMutablePointer(bitPattern: $0) }
    #else
      return CommandLine.unsafeArgv[0]
    #endif
  }
}
