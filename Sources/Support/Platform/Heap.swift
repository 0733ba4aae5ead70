import CPlatform

/// Low-level memory tuning. The malloc functions apply only to glibc, and do nothing on other systems.
public enum Heap {
  /// Begins to load memory into the processor's cache, without waiting for it.
  @inlinable
  public static func prefetch(_ address: UnsafeRawPointer) { etch_prefetch(address) }

  /// The allocated bytes; 0 if malloc can't tell. This visits every free block, so don't call it often.
  static var bytesInUse: Int { etch_heap_in_use() }

  /// The bytes that can still be allocated in blocks of a size. As slow as ``bytesInUse``.
  static func room(forBlocksOf size: Int) -> Int {
    let unused = SizeLimit.heap.bytes - bytesInUse
    let freed = etch_heap_freed()
    let limits = [(ResourceLimit.addressSpace, "VmSize:"), (.dataSize, "VmData:")].filter { $0.0.current < Int.max }
    guard let unmapped = limits.map({ Int($0.current) - SizeLimit.statusBytes(of: [$1]) }).min() else {
      // Freed blocks count against a control group until their pages are returned.
      if size > unused - freed { releaseUnusedPages() }
      return unused
    }
    // They always count against `ulimit`, and are too scattered to hold a large block.
    return min(unused, size < freed / 8 ? unmapped + freed / 2 : unmapped)
  }

  /// Makes malloc keep large freed buffers for reuse, which avoids page faults for every large response.
  public static func keepFreedBuffers() {
    #if canImport(Glibc)
      mallopt(M_MMAP_THRESHOLD, 8 << 20)
      mallopt(M_TRIM_THRESHOLD, 32 << 20)
    #endif
  }

  /// Under `ulimit -v`, keeps malloc's arenas from using up the address space: each reserves 64 MiB, and every thread
  /// can get its own. Call this before starting any thread.
  public static func limitArenasToAddressSpace() {
    #if canImport(Glibc)
      let limit = ResourceLimit.addressSpace.current
      guard limit < .max, getenv("MALLOC_ARENA_MAX") == nil else { return }
      let gibibytes = Int(limit >> 30)
      let defaultCount = 8 * sysconf(Int32(_SC_NPROCESSORS_ONLN))
      if gibibytes < defaultCount { mallopt(M_ARENA_MAX, Int32(max(1, gibibytes))) }
    #endif
  }

  /// Returns unused pages to the system. Threads that allocate may have to wait meanwhile.
  public static func releaseUnusedPages() {
    #if canImport(Glibc)
      malloc_trim(0)
    #endif
  }
}
