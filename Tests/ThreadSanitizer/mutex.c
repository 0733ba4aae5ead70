// Tells the thread sanitizer about contended locks of Swift's Mutex. They are handled in a library that it can't see into,
// so it would report the data behind every such lock. The linker's --wrap sends the calls here.
#include <stdint.h>

#define METHOD __attribute__((swiftcall)) void
#define SELF __attribute__((swift_context)) void *self

void __tsan_acquire(void *address);
void __tsan_release(void *address);

METHOD __real_$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF(uint32_t thread, SELF);
METHOD __wrap_$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF(uint32_t thread, SELF) {
  __real_$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF(thread, self);
  __tsan_acquire(self);
}

METHOD __real_$s15Synchronization12_MutexHandleV11_unlockSlowyyF(SELF);
METHOD __wrap_$s15Synchronization12_MutexHandleV11_unlockSlowyyF(SELF) {
  __tsan_release(self);
  __real_$s15Synchronization12_MutexHandleV11_unlockSlowyyF(self);
}
