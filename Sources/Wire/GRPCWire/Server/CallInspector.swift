import NIOCore

/// Reads the messages of one call, on the call's event loop. A ``CallObserver`` gets only their sizes.
public protocol CallInspector: AnyObject {
  func received(_ message: ByteBuffer)
  func sent(_ message: UnsafeRawBufferPointer)
  /// The call has ended, for any reason. Called last.
  func ended(_ status: GRPCStatus)
}
