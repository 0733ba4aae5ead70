import CMalloc

/// Decides when freed memory goes back to the system. Only glibc's malloc needs to be told.
public enum Heap {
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
