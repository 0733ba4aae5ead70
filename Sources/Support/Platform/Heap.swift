import CPlatform

/// Tunes the use of memory. Only glibc's malloc needs to be told when freed memory goes back to the system.
public enum Heap {
  /// Begins to load memory into the processor's cache, without waiting for it.
  @inlinable
  public static func prefetch(_ address: UnsafeRawPointer) { etch_prefetch(address) }

  /// Keeps some freed memory. Otherwise every large response needs new pages, which costs more than filling them.
  public static func keepFreedBuffers() {
    #if canImport(Glibc)
      mallopt(M_MMAP_THRESHOLD, 8 << 20)
      mallopt(M_TRIM_THRESHOLD, 32 << 20)
    #endif
  }

  /// Returns unused pages to the system. Threads that allocate may have to wait meanwhile.
  public static func releaseUnusedPages() {
    #if canImport(Glibc)
      malloc_trim(0)
    #endif
  }
}
