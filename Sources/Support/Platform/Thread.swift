import Dispatch

/// Runs blocking code on its own thread, so that it doesn't block one of the few threads that run tasks. If the system
/// refuses a new thread, the code runs on a shared Dispatch queue instead, so it must not run forever.
public func startThread(_ body: sending @escaping () -> Void) {
  let body = ThreadBody(body)
  do {
    pthread_detach(try body.start())
  } catch {
    DispatchQueue.global().async { body.run() }
  }
}

/// Runs code on its own thread, where it may run forever. Throws if the system refuses a new thread.
public func startDedicatedThread(_ body: sending @escaping () -> Void) throws(ResourceShortage) {
  pthread_detach(try ThreadBody(body).start())
}

/// Runs code on a new thread, and returns when that thread has ended.
func runOnNewThread<Value>(_ body: () -> Value) throws(ResourceShortage) -> Value {
  let result = withoutActuallyEscaping(body) { body in
    var value: Value?
    return Result { () throws(ResourceShortage) in
      pthread_join(try ThreadBody { value = body() }.start(), nil)
      return value!
    }
  }
  return try result.get()
}

/// Throws unless this many more threads can run at once. Use it before a library that crashes if it can't start them.
public func requireThreads(_ count: Int) throws(ResourceShortage) {
  if count == 0 { return }
  // Each thread starts the next and waits for it, so that all of them exist at the same time.
  try runOnNewThread { Result { () throws(ResourceShortage) in try requireThreads(count - 1) } }.get()
}

/// Hands a function to another thread, which is the only one to call it.
final class ThreadBody: @unchecked Sendable {
  let run: () -> Void

  init(_ run: @escaping () -> Void) { self.run = run }

  fileprivate func start() throws(ResourceShortage) -> pthread_t {
    var attributes = pthread_attr_t()
    pthread_attr_init(&attributes)
    defer { pthread_attr_destroy(&attributes) }
    if !ThreadStack.isDefaultLarge { pthread_attr_setstacksize(&attributes, ThreadStack.largeSize) }
    #if canImport(Darwin)
      pthread_attr_set_qos_class_np(&attributes, qos_class_main(), 0)
      var thread: pthread_t!
    #else
      var thread = pthread_t()
    #endif
    let reference = Unmanaged.passRetained(self)
    let code = pthread_create(&thread, &attributes, runBody, reference.toOpaque())
    guard code == 0 else {
      reference.release()
      throw ResourceShortage("cannot start a thread", code: code)
    }
    return thread
  }
}

#if canImport(Darwin)
  private let runBody: @convention(c) (UnsafeMutableRawPointer) -> UnsafeMutableRawPointer? = { body in
    Unmanaged<ThreadBody>.fromOpaque(body).takeRetainedValue().run()
    return nil
  }
#else
  private let runBody: @convention(c) (UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? = { body in
    Unmanaged<ThreadBody>.fromOpaque(body!).takeRetainedValue().run()
    return nil
  }
#endif
