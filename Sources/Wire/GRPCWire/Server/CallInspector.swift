import NIOCore

/// Receives the contents of one call's messages, on the call's event loop. For sizes only, use a ``CallObserver``.
public protocol CallInspector: AnyObject {
  func received(_ message: ByteBuffer)
  func sent(_ message: UnsafeRawBufferPointer)
  /// The call has ended, for any reason. Called last.
  func ended(_ status: GRPCStatus)
}
