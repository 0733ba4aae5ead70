import Platform
import Synchronization

/// Distinguishes Ctrl-C, which the terminal also sends to child programs, from a SIGINT that only etch has received.
enum InterruptOrigin {
  #if os(Linux)
    private static let wasSentByKernel = Atomic(false)
    private nonisolated(unsafe) static var nextHandler: (@convention(c) (Int32) -> Void)?

    /// True if the last SIGINT came from the terminal.
    static var isFromTerminal: Bool { wasSentByKernel.load(ordering: .sequentiallyConsistent) }

    /// Wraps the SIGINT handler, which must already be installed, to record where each signal came from.
    static func startRecording() {
      var action = sigaction()
      sigaction(SIGINT, nil, &action)
      guard !Termination.isIgnored(SIGINT), action.sa_flags & SA_SIGINFO == 0 else { return }
      // Initialize the variable now, because lazy initialization is not safe in a signal handler.
      wasSentByKernel.store(false, ordering: .sequentiallyConsistent)
      nextHandler = action.__sigaction_handler.sa_handler
      action.sa_flags |= SA_SIGINFO
      action.__sigaction_handler.sa_sigaction = { number, info, _ in
        InterruptOrigin.wasSentByKernel.store(
          info?.pointee.si_code == Int32(SI_KERNEL), ordering: .sequentiallyConsistent)
        InterruptOrigin.nextHandler?(number)
      }
      sigaction(SIGINT, &action, nil)
    }
  #else
    /// Without SI_KERNEL, every SIGINT to a process in the foreground is taken for Ctrl-C.
    static var isFromTerminal: Bool {
      let terminal = open("/dev/tty", O_RDONLY | O_CLOEXEC)
      if terminal < 0 { return false }
      defer { close(terminal) }
      return tcgetpgrp(terminal) == getpgrp()
    }

    static func startRecording() {}
  #endif
}
