// The toolchain's Dispatch was compiled against glibc's types, so it can't be loaded beside Apple's headers.
@_exported import Darwin

public final class DispatchQueue: Sendable {
  public static func global() -> DispatchQueue { fatalError() }
  public func async(execute: @escaping @Sendable () -> Void) {}
}

public final class DispatchSemaphore: Sendable {
  public init(value: Int) {}
  @discardableResult public func signal() -> Int { 0 }
  public func wait() {}
}
