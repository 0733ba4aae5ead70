// Tells the thread sanitizer about synchronization in Swift's libraries, which it can't see into. It would report the data
// that is handed over there. The linker's --wrap sends the calls here.
#include <stdbool.h>
#include <stdint.h>

#define METHOD __attribute__((swiftcall)) void
#define SELF __attribute__((swift_context)) void *self

void __tsan_acquire(void *address);
void __tsan_release(void *address);

// A contended Mutex.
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

// A continuation that is resumed before its task has suspended: the runtime reports the release, but no acquire. Freeing
// the callee's frame is the first thing that a task does after an await.
__attribute__((swiftcall)) void *swift_task_getCurrent(void);
METHOD __real_swift_task_dealloc(void *frame);
METHOD __wrap_swift_task_dealloc(void *frame) {
  void *task = swift_task_getCurrent();
  if (task) __tsan_acquire(task);
  __real_swift_task_dealloc(frame);
}

// Copy-on-write in the store's tree: a reader releases its snapshot, and a writer then finds a node uniquely referenced
// and changes it in place. The runtime itself releases the nodes below the root, so all nodes share one address here.
extern char $s4MVCC10RecordNodeCN __attribute__((weak));
static char tree;
static bool is_tree_node(void *object) { return (intptr_t)object > 0 && *(void **)object == &$s4MVCC10RecordNodeCN; }

void __real_swift_release(void *object);
void __wrap_swift_release(void *object) {
  if (is_tree_node(object)) __tsan_release(&tree);
  __real_swift_release(object);
}

bool __real_swift_isUniquelyReferenced_nonNull_native(void *object);
bool __wrap_swift_isUniquelyReferenced_nonNull_native(void *object) {
  bool is_unique = __real_swift_isUniquelyReferenced_nonNull_native(object);
  if (is_unique && is_tree_node(object)) __tsan_acquire(&tree);
  return is_unique;
}
